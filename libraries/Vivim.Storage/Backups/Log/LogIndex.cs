using Vivim.Protocol;

namespace Vivim.Storage.Backups.Log;

/// <summary>An intact entry, and where its body lies.</summary>
/// <param name="Node">The node whose log has it.</param>
public sealed record StoredEntry(LogEntry Entry, string Node, string Path, long BodyOffset, int BodyLength)
{
    /// <summary>Reads the body.</summary>
    public byte[] ReadBody()
    {
        using var file = RegularFile.Open(Path);
        var body = new byte[BodyLength];
        file.Position = BodyOffset;
        file.ReadExactly(body);
        return body;
    }
}

/// <summary>The entries of some segments, by stream. It checks each entry's checksum, and keeps no bodies.</summary>
public sealed class LogIndex
{
    private readonly Dictionary<string, List<StoredEntry>> streams = new(StringComparer.Ordinal);
    private readonly List<string> damaged = [];

    /// <summary>The segments with a bad entry that is not their torn end.</summary>
    public IReadOnlyList<string> Damaged => damaged;

    /// <summary>Reads a backup's own log from the backup's moment on, and the other nodes' logs beside it.</summary>
    /// <param name="lane">Null reads all lanes.</param>
    public static LogIndex ReadSince(BackupFolder backup, CancellationToken cancellation, string? lane = null)
    {
        var index = new LogIndex();
        if (backup.Manifest.LogFrom is null) return index;

        var earlier = BackupFolder.List(backup.Parent).Select(folder => folder.Manifest)
            .Where(other => other.GenesisHash == backup.Manifest.GenesisHash && other.MadeAt <= backup.Manifest.MadeAt)
            .ToList();
        foreach (var folder in LogFolder.ListBeside(backup))
        {
            var from = folder.Node == backup.Manifest.Node
                ? backup.Manifest.LogFrom
                : earlier.Where(other => other.Node == folder.Node).Max(other => other.LogFrom);
            var segments = folder.ListSegments().Where(one => one.Lane == (lane ?? one.Lane)).Where(one =>
                one.Number >= (from ?? 0) || (one.Lane == LogStreams.Leaves && backup.Manifest.FilesElsewhere > 0));
            index.Add(folder.Node, segments, cancellation);
        }

        return index;
    }

    /// <summary>Reads segments of one node.</summary>
    public void Add(string node, IEnumerable<LogSegment> segments, CancellationToken cancellation)
    {
        foreach (var segment in segments)
        {
            if (!ReadSegment(node, segment.Path, cancellation)) damaged.Add(segment.Path);
        }
    }

    /// <summary>Lists a stream's entries, each node's in the order in which it wrote them.</summary>
    public IReadOnlyList<StoredEntry> List(string stream) => streams.GetValueOrDefault(stream) ?? [];

    /// <summary>
    /// Follows a stream from an id to the end of its last whole batch. Of several branches it takes the one that was
    /// written last, because the node has given the others up.
    /// </summary>
    public List<StoredEntry> Trace(string stream, Hash256 from)
    {
        // All nodes of a cluster log the same blocks.
        var children = List(stream).DistinctBy(stored => stored.Entry.Id).ToLookup(stored => stored.Entry.Previous);
        var reached = new Dictionary<Hash256, StoredEntry>();
        var open = new Stack<(Hash256 Id, StoredEntry? LastWhole)>([(from, null)]);
        StoredEntry? end = null;
        while (open.TryPop(out var at))
        {
            var isLeaf = !children.Contains(at.Id);
            if (isLeaf && at.LastWhole?.Entry.AtMs > (end?.Entry.AtMs ?? long.MinValue)) end = at.LastWhole;
            foreach (var child in children[at.Id].Where(child => child.Entry.Id != from))
            {
                reached[child.Entry.Id] = child;
                open.Push((child.Entry.Id, child.Entry.EndsBatch ? child : at.LastWhole));
            }
        }

        List<StoredEntry> path = [];
        for (var stored = end; stored is not null; stored = reached.GetValueOrDefault(stored.Entry.Previous)) path.Add(stored);
        path.Reverse();
        return path;
    }

    /// <summary>
    /// Finds the entries of another node that carry a cluster's tables on from a moment, or none.
    ///
    /// Each node logs all changes, but a call waits only for the log of the node that answers it. So another node's log
    /// may have a takedown that this one was about to write. Entries hold whole rows, so they apply to any state from the
    /// time that they cover.
    /// </summary>
    public List<StoredEntry> FindContinuation(string stream, string exceptNode, long afterMs) => List(stream)
        .Where(stored => stored.Node != exceptNode && stored.Entry.SinceMs <= afterMs && stored.Entry.AtMs > afterMs)
        .Select(first => Trace(stream, first.Entry.Previous))
        .Where(path => path.Count > 0)
        .OrderByDescending(path => path[^1].Entry.AtMs)
        .ThenByDescending(path => path.Count)
        .FirstOrDefault() ?? [];

    /// <returns>False if it is damaged.</returns>
    private bool ReadSegment(string node, string path, CancellationToken cancellation)
    {
        using var opened = RegularFile.Open(path);
        using var file = new BufferedStream(opened, 1 << 16);
        var size = opened.Length;
        var prefix = new byte[LogEntry.PrefixBytes];
        var buffer = Array.Empty<byte>();
        var isIntact = true;
        for (long offset = 0; size - offset >= prefix.Length;)
        {
            cancellation.ThrowIfCancellationRequested();
            file.ReadExactly(prefix);
            offset += prefix.Length;

            // A power cut can leave zeros where the last write should be.
            if (LogEntry.ReadLength(prefix) is not { } length) return isIntact && !prefix.AsSpan().ContainsAnyExcept((byte)0);
            if (length > size - offset) break;
            if (buffer.Length < length) buffer = new byte[length];
            file.ReadExactly(buffer, 0, length);
            if (LogEntry.Decode(buffer.AsSpan(0, length), out var bodyStart, out var bodyLength) is { } entry)
            {
                streams.TryAdd(entry.Stream, []);
                streams[entry.Stream].Add(new StoredEntry(entry, node, path, offset + bodyStart, bodyLength));
            }
            else
            {
                isIntact = false;
            }

            offset += length;
        }

        return isIntact;
    }
}
