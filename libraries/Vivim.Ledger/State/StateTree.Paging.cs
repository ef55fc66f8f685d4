using System.Numerics;
using Vivim.Protocol.Encoding;

namespace Vivim.Ledger.State;

// A page is a stored subtree, and a stub stands for a page that is not in memory. A stub is loaded in place before
// anything below it changes. So all versions that still reach a stub agree with the stored page.
public sealed partial class StateTree
{
    /// <summary>The id of the topmost page. A store that has it has the whole tree.</summary>
    public const long RootPage = 1;

    /// <summary>A page has up to 2^5 leaves, or about as many pages below it.</summary>
    private const int BitsPerLevel = 5;

    private readonly Func<long, byte[]?> readPage;
    private HashSet<long> stalePages = [];

    /// <summary>After a sweep that could not free enough, the next one waits until memory has grown to this.</summary>
    private long nextSweepBytes;

    /// <param name="readPage">Returns the page that <see cref="TakePages"/> last gave for an id, or null.</param>
    public StateTree(Func<long, byte[]?>? readPage = null) => this.readPage = readPage ?? (_ => null);

    /// <summary>Whether the tree has stored pages.</summary>
    public bool IsPaged { get; private set; }

    /// <summary>Stored pages that have changed since. They stay in memory until <see cref="TakePages"/>.</summary>
    public int StalePages => stalePages.Count;

    /// <summary>Bytes of all nodes in memory.</summary>
    public long ResidentBytes =>
        ((long)inners.Count * NodePool<InnerNode>.NodeSize) + ((long)leaves.Count * NodePool<LeafNode>.NodeSize);

    /// <summary>Starts a new tree from its stored pages, of which it reads only the topmost.</summary>
    /// <exception cref="InvalidDataException">That page is missing or damaged.</exception>
    public void Open(ulong version)
    {
        snapshots.Add(new Snapshot(version, ReadPage(NodePosition.Root), []));
        IsPaged = true;
    }

    /// <summary>
    /// Encodes the pages of the latest version that have changed, by id. Null marks a page that no longer exists.
    /// From now on the tree expects to read them back.
    /// </summary>
    public Dictionary<long, byte[]?> TakePages()
    {
        var pages = stalePages.ToDictionary(id => id, _ => (byte[]?)null);
        stalePages = [];
        nextSweepBytes = 0;
        IsPaged = true;
        WritePage(LatestRoot, NodePosition.Root, pages);
        return pages;
    }

    /// <summary>
    /// If the tree is over a budget, drops pages until it takes three quarters of that. The lowest pages go first,
    /// because they are the least likely to be needed again. Changed pages cannot go.
    /// </summary>
    public void Shrink(long budget)
    {
        if (!IsPaged || ResidentBytes <= Math.Max(budget, nextSweepBytes)) return;
        var target = budget - (budget / 4);
        for (var level = 0; level <= LevelOf(Count) && ResidentBytes > target; level++)
        {
            Sweep(LatestRoot, level, target);
        }

        nextSweepBytes = ResidentBytes + (budget / 8);
    }

    /// <summary>A node starts a page if its level is below its parent's.</summary>
    private static int LevelOf(long leaves) => BitOperations.Log2((ulong)Math.Max(1, leaves - 1)) / BitsPerLevel;

    private void Sweep(NodeRef node, int level, long target)
    {
        if (!node.IsInner || ResidentBytes <= target) return;
        ref var inner = ref inners[node.Index];
        if (inner.IsStub) return;
        var isHigher = LevelOf(inner.Leaves) > level;
        // A version from before the page was stored may share its nodes through parents of its own.
        if (!isHigher && inner.StoredAt <= OldestVersion)
        {
            Release(inner.Left);
            Release(inner.Right);
            inner = InnerNode.Stub(inner.Hash, inner.Leaves);
        }
        else if (isHigher)
        {
            Sweep(inner.Left, level, target);
            Sweep(inner.Right, level, target);
        }
    }

    private void Release(NodeRef node)
    {
        if (node.IsLeaf) leaves.Remove(node.Index);
        if (!node.IsInner) return;
        Release(inners[node.Index].Left);
        Release(inners[node.Index].Right);
        inners.Remove(node.Index);
    }

    /// <summary>An inner node with its children in memory.</summary>
    /// <exception cref="InvalidDataException">Its page is missing, damaged, or of another tree.</exception>
    private ref readonly InnerNode Load(NodeRef node, NodePosition position)
    {
        ref var inner = ref inners[node.Index];
        if (!inner.IsStub) return ref inner;
        var top = ReadPage(position);
        if (HashOf(top) != inner.Hash)
        {
            Release(top);
            throw Damaged(position, "it does not have the hash that its parent states");
        }

        inner = inners[top.Index] with { StoredAt = inner.StoredAt };
        inners.Remove(top.Index);
        return ref inner;
    }

    private NodeRef ReadPage(NodePosition position)
    {
        var reader = new CanonicalReader(readPage(position.Id) ?? throw Damaged(position, "it is missing"));
        try
        {
            var top = Decode(ref reader, position);
            reader.End();
            return top;
        }
        catch (MalformedException e)
        {
            throw Damaged(position, e.Message);
        }
    }

    private static InvalidDataException Damaged(NodePosition position, string cause) =>
        new($"page {position.Id} of the state's tree is unusable: {cause}");
}
