using System.Numerics;
using Vivim.Chain.Branches;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Simulator.Oracle;

namespace Vivim.Simulator.Mining;

/// <summary>
/// Knows every block that was ever mined, and checks the nodes against them. It adds up work and finds forks itself,
/// without the nodes' code.
/// </summary>
internal sealed class MiningOracle
{
    private readonly Dictionary<Hash256, Entry> blocks = [];
    private readonly ulong depth;

    public MiningOracle(GenesisFile genesis)
    {
        depth = Invariant.Present(genesis.Work, "the chain is mined").FinalityDepth;
        blocks[genesis.Hash] = new Entry(genesis.Hash, parent: null, totalWork: 0);
    }

    public void Add(BlockHeader header)
    {
        if (!blocks.TryGetValue(header.Parent, out var parent)) return;
        var target = new BigInteger(header.Target.Bytes, isUnsigned: true, isBigEndian: true);
        var work = BigInteger.Pow(2, 256) / (target + 1);
        blocks[header.Id] = new Entry(header.Id, parent, parent.TotalWork + work);
    }

    public BigInteger GetWork(in Hash256 id) => blocks[id].TotalWork;

    /// <summary>A block becomes final only at the finality depth below its node's head.</summary>
    public void CheckFinal(int node, in Hash256 block, in Hash256 head)
    {
        var final = blocks[block];
        var top = blocks[head];
        Require(
            FindCommon(final, top) == final && top.Height >= final.Height + depth,
            "finality",
            $"n{node} makes height {final.Height} final under a head of height {top.Height}");
    }

    /// <summary>A move of the head names the last head, and exactly the blocks that have left the chain.</summary>
    public void CheckMove(int node, in Hash256 last, in Hash256 next, IReadOnlyList<Block> disconnected)
    {
        var common = FindCommon(blocks[last], blocks[next]);
        var expected = new List<Hash256>();
        for (var block = blocks[last]; block != common; block = block.Parent ?? common) expected.Insert(0, block.Id);
        Require(
            expected.SequenceEqual(disconnected.Select(block => block.Id)),
            "reorganisation",
            $"n{node} disconnects {disconnected.Count} blocks, and {expected.Count} have left its chain");
    }

    /// <summary>A node stops only for a heavier branch that forks below its last final block.</summary>
    public void CheckConflict(int node, FinalityConflict conflict)
    {
        var own = blocks[conflict.Own.BlockId];
        var rival = blocks[conflict.Rival.BlockId];
        var common = FindCommon(own, rival);
        Require(rival.TotalWork > own.TotalWork, "conflict", $"n{node} stops for a branch that is not heavier");
        Require(common.Id == conflict.Common.BlockId, "conflict", $"n{node} names a wrong fork");
        var deepest = blocks.Values.Where(block => FindCommon(block, own).Height > common.Height).Max(block => block.Height);
        Require(deepest > common.Height + depth, "conflict", $"n{node} stops for a fork that was never deeper than {depth}");
    }

    public static void Require(bool holds, string check, string message)
    {
        if (!holds) throw new ViolationException(check, message);
    }

    private static Entry FindCommon(Entry one, Entry other)
    {
        while (one != other)
        {
            if (one.Height >= other.Height) one = Invariant.Present(one.Parent, "all blocks descend from the genesis");
            else other = Invariant.Present(other.Parent, "all blocks descend from the genesis");
        }

        return one;
    }

    private sealed class Entry(Hash256 id, Entry? parent, BigInteger totalWork)
    {
        public Hash256 Id => id;

        public Entry? Parent => parent;

        public ulong Height { get; } = parent is null ? 0 : parent.Height + 1;

        public BigInteger TotalWork => totalWork;
    }
}
