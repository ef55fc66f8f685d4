using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Mining;

namespace Vivim.Client;

/// <summary>
/// The checkpoints that a <see cref="HeaderChain"/> has verified, with a digest. It is only a cache: a file that is
/// missing, damaged or not writable costs a longer download.
/// </summary>
internal sealed class CheckpointFile(string folder, Hash256 genesis)
{
    /// <summary>Enough for twenty years of a block a second.</summary>
    private const int MaxBytes = 64 << 20;

    public string Path { get; } = System.IO.Path.Combine(folder, $".checkpoints-{genesis}");

    public List<Checkpoint> Read()
    {
        try
        {
            var bytes = RegularFile.Read(Path, MaxBytes).AsSpan();
            if (bytes.Length < Hash256.Size || Hash256.Of(bytes[..^Hash256.Size]) != new Hash256(bytes[^Hash256.Size..]))
            {
                return [];
            }

            var reader = new CanonicalReader(bytes[..^Hash256.Size]);
            var checkpoints = new List<Checkpoint>();
            while (reader.Remaining > 0) checkpoints.Add(Checkpoint.Decode(ref reader));
            return checkpoints.Index().All(one => one.Item.Height == (ulong)(one.Index + 1) * HeaderChain.Spacing)
                ? checkpoints
                : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or MalformedException)
        {
            return [];
        }
    }

    /// <summary>Replaces the file in one step, because several programs may share it.</summary>
    /// <returns>Whether it is written.</returns>
    public bool Write(IEnumerable<Checkpoint> checkpoints)
    {
        var writer = new CanonicalWriter();
        foreach (var checkpoint in checkpoints) checkpoint.Encode(writer);
        writer.Hash(Hash256.Of(writer.Written));
        try
        {
            const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
            else Directory.CreateDirectory(folder, owner | UnixFileMode.UserExecute);
            var temporary = $"{Path}.{Guid.NewGuid():n}";
            DurableFile.Create(temporary, writer.Written, owner);
            File.Move(temporary, Path, overwrite: true);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
