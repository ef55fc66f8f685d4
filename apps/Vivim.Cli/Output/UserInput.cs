using Microsoft.Win32.SafeHandles;
using Vivim.Protocol.Input;

namespace Vivim.Cli.Output;

/// <summary>A command's standard input.</summary>
/// <param name="open">Opens the stream. It is called only by a command that reads.</param>
/// <param name="isInteractive">Whether a person types it, who can answer a question.</param>
public sealed class UserInput(Func<Stream> open, bool isInteractive)
{
    /// <summary>This process's own.</summary>
    public static UserInput Standard { get; } =
        new(OpenStandard, !Console.IsInputRedirected && !Console.IsErrorRedirected);

    /// <summary>An empty input that nobody types.</summary>
    public static UserInput None { get; } = new(() => Stream.Null, isInteractive: false);

    /// <summary>Whether a person can answer a question.</summary>
    public bool IsInteractive => isInteractive;

    /// <summary>Reads all that remains.</summary>
    /// <exception cref="CommandFailedException">MALFORMED: it is too long, or no text.</exception>
    public async Task<string> ReadToEndAsync(int maxBytes, CancellationToken cancellationToken)
    {
        var bytes = new byte[maxBytes + 1];
        // A read from a terminal ignores cancellation.
        var reading = Task.Run(
            () => open().ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false), CancellationToken.None);
        var count = await reading.WaitAsync(cancellationToken);
        if (count > maxBytes)
        {
            throw new CommandFailedException("MALFORMED", $"the standard input has more than {maxBytes} bytes");
        }

        try
        {
            return StrictText.Decode(bytes.AsSpan(0, count));
        }
        catch (InvalidDataException e)
        {
            throw new CommandFailedException("MALFORMED", $"the standard input: {e.Message}", e);
        }
    }

    /// <summary>Reads one answer, and nothing of the next.</summary>
    public Task<string> ReadLineAsync(CancellationToken cancellationToken) =>
        Task.Run(ReadLine, CancellationToken.None).WaitAsync(cancellationToken);

    /// <summary>Reads one answer that the terminal does not show.</summary>
    public Task<string> ReadHiddenLineAsync(CancellationToken cancellationToken) => this == Standard
        ? Task.Run(ReadHiddenLine, CancellationToken.None).WaitAsync(cancellationToken)
        : ReadLineAsync(cancellationToken);

    private static string ReadHiddenLine()
    {
        const char EndOfInput = '\x04';
        const char EraseLine = '\x15';
        var line = "";
        while (Console.ReadKey(intercept: true) is { KeyChar: not ('\r' or '\n' or EndOfInput) } key)
        {
            if (key.Key == ConsoleKey.Backspace) line = string.Concat(line.EnumerateRunes().SkipLast(1));
            else if (key.KeyChar == EraseLine) line = "";
            else if (key.KeyChar != 0) line += key.KeyChar;
        }

        return line;
    }

    /// <summary>At a terminal the runtime would edit lines itself, and break emoji and undecodable bytes.</summary>
    private static Stream OpenStandard() => Console.IsInputRedirected || OperatingSystem.IsWindows()
        ? Console.OpenStandardInput()
        : new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);

    private string ReadLine()
    {
        const int MaxBytes = 1_024;
        var input = open();
        var line = new List<byte>();
        while (line.Count < MaxBytes && input.ReadByte() is var next and >= 0 and not '\n') line.Add((byte)next);
        return System.Text.Encoding.UTF8.GetString([.. line]).Trim();
    }
}
