using Vivim.Protocol;

namespace Vivim.Storage.Backups.Log;

/// <summary>Hands out the numbers of a node's segments. Thread-safe.</summary>
/// <param name="findFirst">Returns a number above all that the folder and the backups know. It is called once.</param>
public sealed class SegmentNumbers(Func<long> findFirst)
{
    private readonly Lock gate = new();
    private long? next;
    private long floor;

    /// <summary>A writer leaves a segment below this number.</summary>
    internal long Floor => Volatile.Read(ref floor);

    /// <summary>Ends the open segments, and returns a number that all later ones reach.</summary>
    public long Cut()
    {
        lock (gate)
        {
            Volatile.Write(ref floor, next ??= findFirst());
            return floor;
        }
    }

    internal long Take()
    {
        lock (gate)
        {
            var number = next ?? findFirst();
            next = number + 1;
            return number;
        }
    }
}

/// <summary>
/// Appends entries to one lane of a backup log. It never opens a segment twice, so a torn write is always a segment's
/// end, and a copy of the folder is usable at whatever moment it was made. Used by one thread.
/// </summary>
public sealed class LogWriter(LogFolder folder, string lane, SegmentNumbers numbers) : IDisposable
{
    private const long MaxSegmentBytes = 64 << 20;
    private const int BufferBytes = 64 << 10;

    private FileStream? file;
    private HeldFile? held;
    private long number;

    /// <summary>Adds an entry, which is durable after <see cref="Sync"/>.</summary>
    /// <exception cref="IOException">The folder cannot be written. Call <see cref="Close"/> then.</exception>
    public void Append(LogEntry entry, ReadOnlySpan<byte> body)
    {
        CloseIfCut();
        entry.WriteTo(file ?? Open(), body);
    }

    /// <summary>Ends the open segment if it is full, or a backup has begun since it did.</summary>
    /// <exception cref="IOException">As for <see cref="Sync"/>.</exception>
    public void CloseIfCut()
    {
        if (file is null || (file.Position < MaxSegmentBytes && number >= numbers.Floor)) return;
        file.Flush(flushToDisk: true);
        Close();
    }

    /// <summary>Makes all entries durable.</summary>
    /// <exception cref="IOException">They may be lost. Call <see cref="Close"/> then.</exception>
    public void Sync()
    {
        file?.Flush(flushToDisk: true);
        if (held?.Loss() is { } loss) throw new IOException($"the segment {loss}");
    }

    /// <summary>Gives up the open segment. The next entry begins another.</summary>
    public void Close()
    {
        var closing = file;
        file = null;
        held = null;
        try
        {
            closing?.Dispose();
        }
        catch (IOException)
        {
            // Only entries that were never synced are in the buffer, and their failure has been reported.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Close();

    private FileStream Open()
    {
        number = numbers.Take();
        var path = folder.PathOf(number, lane);
        file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read | FileShare.Delete, BufferBytes);
        held = new HeldFile(path);
        DurableFile.SyncFolder(folder.Path);
        return file;
    }
}
