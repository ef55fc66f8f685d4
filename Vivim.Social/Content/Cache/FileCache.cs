using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Cache;

/// <summary>
/// Copies of other operators' files, within a number of bytes. Each has a folder with its tree and the leaves that were
/// read, and the least recently used one goes first. Nothing is synced, so every read verifies.
/// Thread-safe. Every call may block its thread.
/// </summary>
internal sealed class FileCache
{
    /// <summary>What a folder or a file counts for beside its bytes.</summary>
    internal const int OverheadBytes = 4 << 10;

    private const string TreeName = "tree";

    /// <summary>One file gets at most this fraction of the cache, so that a video cannot push out all pictures.</summary>
    private const int FileShare = 4;

    private readonly Lock gate = new();
    private readonly string folder;
    private readonly long maxBytes;
    private readonly Dictionary<Cid, LinkedListNode<Entry>> entries = [];
    private readonly LinkedList<Entry> byUse = [];

    /// <summary>Takes over what an earlier process has left in the folder.</summary>
    public FileCache(string folder, long maxBytes)
    {
        this.folder = folder;
        this.maxBytes = maxBytes;
        if (!Directory.Exists(folder)) return;
        foreach (var copy in new DirectoryInfo(folder).EnumerateDirectories().OrderBy(one => one.LastWriteTimeUtc))
        {
            if (!Cid.TryParse(copy.Name, out var file)) continue;
            var entry = Touch(file);
            foreach (var part in copy.EnumerateFiles()) Count(entry, part.Name, part.Length);
        }

        Evict(maxBytes);
    }

    /// <summary>The disk space in use.</summary>
    public long Bytes { get; private set; }

    public long MaxFileBytes => maxBytes / FileShare;

    public List<Cid> List()
    {
        lock (gate) return [.. entries.Keys];
    }

    /// <summary>Reads a file's verified tree, or null.</summary>
    public FileTree? ReadTree(Cid file)
    {
        try
        {
            // Only the leaf proves the size of a file of one leaf.
            if (Read(file, file.Codec == CidCodec.Raw ? "0" : TreeName) is not { } bytes) return null;
            if (file.Codec != CidCodec.Raw)
            {
                var claimed = PeerSource.ReadTree(bytes);
                return FileTree.Verify(file, claimed.Size, claimed.Nodes);
            }

            if (Cid.Of(CidCodec.Raw, bytes) == file) return new FileTree(bytes.Length, [file.Digest]);
        }
        catch (MalformedException)
        {
            // The copy is damaged, like one with a wrong hash.
        }

        Remove(file);
        return null;
    }

    /// <summary>Reads a verified leaf, or null.</summary>
    public byte[]? ReadLeaf(FileTree tree, int leaf)
    {
        var bytes = Read(tree.Cid, $"{leaf}");
        if (bytes is null || tree.Matches(leaf, bytes)) return bytes;
        Remove(tree.Cid);
        return null;
    }

    public bool IsWhole(FileTree tree)
    {
        lock (gate)
        {
            return entries.GetValueOrDefault(tree.Cid)?.Value is { } entry
                && Enumerable.Range(0, tree.Leaves.Count).All(leaf => entry.Parts.Contains($"{leaf}"));
        }
    }

    /// <summary>Keeps a verified leaf, unless it lies beyond the file's share.</summary>
    /// <exception cref="IOException">The disk has refused.</exception>
    public void Add(FileTree tree, int leaf, ReadOnlySpan<byte> bytes)
    {
        if (UnixFs.LeafOffset(leaf) + bytes.Length > MaxFileBytes) return;
        lock (gate)
        {
            var entry = Touch(tree.Cid);
            Directory.CreateDirectory(PathOf(tree.Cid));
            if (tree.Cid.Codec != CidCodec.Raw && !entry.Parts.Contains(TreeName))
            {
                Write(entry, TreeName, PeerSource.WriteTree(new ClaimedTree(tree.Size, tree.Nodes)));
            }

            if (!entry.Parts.Contains($"{leaf}")) Write(entry, $"{leaf}", bytes);
            Evict(maxBytes);
        }
    }

    /// <summary>Removes the least recently used files until so many bytes are freed, or none is left.</summary>
    public void Free(long bytes)
    {
        lock (gate) Evict(Bytes - bytes);
    }

    public void Remove(Cid file)
    {
        lock (gate)
        {
            if (!entries.TryGetValue(file, out var node)) return;
            if (Directory.Exists(PathOf(file))) Directory.Delete(PathOf(file), recursive: true);
            entries.Remove(file);
            byUse.Remove(node);
            Bytes -= node.Value.Bytes;
        }
    }

    private string PathOf(Cid file) => Path.Combine(folder, file.ToString());

    private byte[]? Read(Cid file, string part)
    {
        lock (gate)
        {
            if (!entries.ContainsKey(file) || !Touch(file).Parts.Contains(part)) return null;
        }

        try
        {
            return RegularFile.Read(Path.Combine(PathOf(file), part), ContentMessage.MaxBodyBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // An operator may empty the folder at any time.
            Remove(file);
            return null;
        }
    }

    private void Write(Entry entry, string part, ReadOnlySpan<byte> bytes)
    {
        Count(entry, part, bytes.Length);
        File.WriteAllBytes(Path.Combine(PathOf(entry.File), part), bytes);
    }

    private void Count(Entry entry, string part, long length)
    {
        var bytes = length + (entry.Parts.Count == 0 ? 2 * OverheadBytes : OverheadBytes);
        entry.Parts.Add(part);
        entry.Bytes += bytes;
        Bytes += bytes;
    }

    private Entry Touch(Cid file)
    {
        if (entries.TryGetValue(file, out var node)) byUse.Remove(node);
        node = byUse.AddLast(node?.Value ?? new Entry(file));
        entries[file] = node;
        return node.Value;
    }

    private void Evict(long limit)
    {
        while (Bytes > limit && byUse.First is { } oldest) Remove(oldest.Value.File);
    }

    private sealed record Entry(Cid File)
    {
        public HashSet<string> Parts { get; } = new(StringComparer.Ordinal);

        public long Bytes { get; set; }
    }
}
