using System.Runtime.CompilerServices;
using Vivim.Protocol.Content;
using Vivim.Storage.Content;
using Vivim.Storage.Tables;

namespace Vivim.Social.Content.Sources;

/// <summary>This node's own files. Adding, keeping and deleting a file exclude each other, which makes the gc safe beside them.</summary>
internal sealed class LocalSource(string name, ContentStores stores) : IContentSource
{
    private readonly Lock gate = stores.FileGate;
    private readonly FileStore store = stores.Files;

    /// <summary>Monotonic timestamps. A restart forgets them, which only makes the grace period longer.</summary>
    private readonly Dictionary<Cid, long> unwantedSince = [];

    public string Name => name;

    /// <summary>The number of files, and the sum of their sizes in bytes.</summary>
    public (long Files, long Bytes) Total { get; private set; } = stores.Files.Total();

    public Task<Inventory?> Inventory(IReadOnlyList<Cid> files, bool keep, CancellationToken cancellation) => stores.Disk.Run<Inventory?>(
        () =>
        {
            if (keep) Keep(files);
            return new Inventory(stores.SpareBytes, [.. files.Select(store.HoldingOf)]);
        },
        cancellation);

    public Task<ClaimedTree?> Tree(Cid file, CancellationToken cancellation) =>
        stores.Disk.Run(() => store.IndexOf(file) is { Tree: var tree } ? new ClaimedTree(tree.Size, tree.Nodes) : null, cancellation);

    public Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation) =>
        stores.Disk.Run(() => store.ReadLeaf(file, leaf, into.Span), cancellation);

    /// <summary>Checks the leaf, because the sender may be mistaken. Marks the copy as damaged only if the leaf is wrong.</summary>
    public Task Blame(Cid file, int leaf, CancellationToken cancellation) => stores.Disk.Run(
        () =>
        {
            if (store.HoldingOf(file) != Holding.Whole || store.IndexOf(file) is not { Tree: var tree } || leaf >= tree.Leaves.Count)
                return;
            var bytes = new byte[tree.LeafSize(leaf)];
            if (store.ReadLeaf(file, leaf, bytes) != bytes.Length || !tree.Matches(leaf, bytes)) store.Mark(file, isDamaged: true);
        },
        cancellation);

    /// <summary>The index of a file whose bytes are here, or null.</summary>
    public Task<FileIndex?> IndexOf(Cid file, Func<Holding, bool> accepts, CancellationToken cancellation) =>
        stores.Disk.Run(() => accepts(store.HoldingOf(file)) ? store.IndexOf(file) : null, cancellation);

    /// <summary>The indexes of some files that contain a block. The block's own file comes first.</summary>
    public async IAsyncEnumerable<FileIndex> ListIndexesWith(
        Cid block, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var file in (await stores.Disk.Run(() => store.FilesWith(block), cancellation)).Prepend(block).Distinct())
        {
            if (await IndexOf(file, holding => holding != Holding.None, cancellation) is { } index) yield return index;
        }
    }

    /// <summary>Stores a file that has arrived whole, and deletes its part file. Blocks the thread.</summary>
    /// <param name="alongside">A write that shares the commit of the file's entry, or null.</param>
    public ContentFile Add(FileTree tree, PartFile parts, Action<Sql>? alongside = null)
    {
        // Outside the lock, because syncing a large file takes seconds. A small one goes into the database.
        if (tree.Size > FileStore.InlineBytes) parts.Sync();
        lock (gate)
        {
            var isNew = store.Find(tree.Cid) is null;
            var file = store.Add(tree, parts, alongside);
            if (isNew) Total = (Total.Files + 1, Total.Bytes + file.Size);
            unwantedSince.Remove(tree.Cid);
            PartFile.Delete(parts.Path);
            return file;
        }
    }

    /// <summary>Stores a small file within <see cref="ContentStores.CommitFiles"/>, as its last statement.</summary>
    public void AddInline(Sql sql, Cid cid, byte[] bytes)
    {
        if (FileStore.AddInline(sql, cid, bytes)) Total = (Total.Files + 1, Total.Bytes + bytes.Length);
        unwantedSince.Remove(cid);
    }

    /// <summary>Ends the grace period of files that somebody wants. Blocks the thread.</summary>
    public void Keep(IEnumerable<Cid> files)
    {
        lock (gate)
        {
            foreach (var file in files) unwantedSince.Remove(file);
        }
    }

    /// <summary>Starts the grace period of files. The gc calls this before it looks for who wants them. Blocks the thread.</summary>
    public void Suspect(IEnumerable<Cid> files)
    {
        lock (gate)
        {
            foreach (var file in files) unwantedSince.TryAdd(file, stores.Clock.GetTimestamp());
        }
    }

    /// <summary>Deletes a file that has been suspect for this long, and that nobody has kept since. Blocks the thread.</summary>
    public bool TryDelete(ContentFile file, TimeSpan grace)
    {
        lock (gate)
        {
            if (!unwantedSince.TryGetValue(file.Cid, out var since) || stores.Clock.GetElapsedTime(since) < grace) return false;
            Delete(file.Cid);
            return true;
        }
    }

    /// <summary>Deletes a file, if it is here. Blocks the thread.</summary>
    public void Delete(Cid cid)
    {
        lock (gate)
        {
            if (store.Find(cid) is not { } file) return;
            store.Delete(cid);
            unwantedSince.Remove(cid);
            Total = (Total.Files - 1, Total.Bytes - file.Size);
        }
    }
}
