using System.Text;

namespace Vivim.Cli.Output;

/// <summary>
/// A standard stream of this process. Where the output cannot be written, because a disk is full or the stream is closed, it says so. Where
/// the error stream cannot be written, nobody can be told, and the command goes on.
/// </summary>
internal sealed class StandardWriter(TextWriter inner, bool isError) : TextWriter
{
    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => Do(() => inner.Write(value));

    public override void Write(char[] buffer, int index, int count) => Do(() => inner.Write(buffer, index, count));

    public override void Write(string? value) => Do(() => inner.Write(value));

    public override void Flush() => Do(inner.Flush);

    private void Do(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!isError) throw new IOException($"the output cannot be written: {e.GetBaseException().Message}", e);
        }
    }
}
