using Vivim.Protocol.Encoding;
using Vivim.Protocol.Proofs;

namespace Vivim.Ledger.State;

// The stored form of a page: its nodes in preorder, each with its hash, so that loading computes none.
public sealed partial class StateTree
{
    private const byte EmptyTag = 0;
    private const byte LeafTag = 1;
    private const byte InnerTag = 2;
    private const byte LinkTag = 3;

    /// <summary>One for each page that is being written above the current one.</summary>
    private readonly Stack<CanonicalWriter> spareWriters = new();

    private void WritePage(NodeRef top, NodePosition position, Dictionary<long, byte[]?> pages)
    {
        if (!spareWriters.TryPop(out var writer)) writer = new CanonicalWriter();
        Encode(top, position, writer, pages);
        pages[position.Id] = writer.ToArray();
        writer.Clear();
        spareWriters.Push(writer);
    }

    private void Encode(NodeRef node, NodePosition position, CanonicalWriter writer, Dictionary<long, byte[]?> pages)
    {
        if (node.IsEmpty)
        {
            writer.U8(EmptyTag);
        }
        else if (node.IsLeaf)
        {
            ref readonly var leaf = ref leaves[node.Index];
            writer.U8(LeafTag).Hash(leaf.Hash).Hash(leaf.KeyHash);
        }
        else
        {
            ref readonly var inner = ref inners[node.Index];
            writer.U8(InnerTag).Hash(inner.Hash);
            EncodeChild(inner.Left, position.Left, LevelOf(inner.Leaves), writer, pages);
            EncodeChild(inner.Right, position.Right, LevelOf(inner.Leaves), writer, pages);
        }
    }

    private void EncodeChild(
        NodeRef node, NodePosition position, int parentLevel, CanonicalWriter writer, Dictionary<long, byte[]?> pages)
    {
        if (node.IsInner && position.CanStartPage)
        {
            ref var inner = ref inners[node.Index];
            if (!inner.IsStored && LevelOf(inner.Leaves) < parentLevel)
            {
                WritePage(node, position, pages);
                inner = inner with { StoredAt = Version };
            }

            if (inner.IsStored)
            {
                writer.U8(LinkTag).Hash(inner.Hash).I64(inner.Leaves);
                return;
            }
        }

        Encode(node, position, writer, pages);
    }

    private NodeRef Decode(ref CanonicalReader reader, NodePosition position)
    {
        switch (reader.U8())
        {
            case EmptyTag:
                return NodeRef.Empty;
            case LeafTag:
                return NodeRef.ToLeaf(leaves.Add(new LeafNode(reader.Hash(), reader.Hash())));
            case LinkTag when position.CanStartPage:
                return NodeRef.ToInner(inners.Add(InnerNode.Stub(reader.Hash(), reader.I64())));
            case InnerTag when position.Depth < Jellyfish.MaxDepth:
                var hash = reader.Hash();
                var left = Decode(ref reader, position.Left);
                var right = Decode(ref reader, position.Right);
                var count = LeavesOf(left) + LeavesOf(right);
                if (count < 2) throw new MalformedException($"an inner node has {count} leaves");
                return NodeRef.ToInner(inners.Add(new InnerNode(hash, left, right, count, InnerNode.Unstored)));
            case var tag:
                throw new MalformedException($"no node at depth {position.Depth} can have the tag {tag}");
        }
    }
}
