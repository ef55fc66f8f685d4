using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Branches;

/// <summary>Reads a node's chain, from the stored blocks up to the head, for peers and clients.</summary>
public static class BranchServer
{
    /// <summary>The checkpoint of the chain's block at a height, or null beyond the head.</summary>
    public static Checkpoint? FindCheckpoint(this BranchView view, ulong height, IChainReader chain) =>
        height > view.Tip.Height ? view.At(height)?.Checkpoint : FindFinal(view.Mined.Rules, height, chain);

    /// <summary>The checkpoint of a stored block or of the genesis, or null.</summary>
    public static Checkpoint? FindFinal(WorkRules rules, ulong height, IChainReader chain) => height == 0
        ? rules.Genesis
        : chain.ReadSeal(height) is { } seal ? WorkSeal.FromBytes(seal).Checkpoint : null;

    /// <summary>Answers a request for headers, or for the bodies of final blocks.</summary>
    public static WorkMessage Answer(WorkMessage request, BranchView view, IChainReader chain) => request switch
    {
        WorkMessage.GetHeaders get => new WorkMessage.Headers(ListHeaders(get.Locator, view, chain)),
        WorkMessage.GetBodies get => Collect(get.Wanted, wanted => ReadBlock(wanted, view, chain)),
        _ => throw new ArgumentException("only requests have answers", nameof(request)),
    };

    /// <summary>The first wanted blocks, up to one that is missing or does not fit.</summary>
    internal static WorkMessage.Bodies Collect(IEnumerable<BlockLocation> wanted, Func<BlockLocation, Block?> find)
    {
        var blocks = new List<Block>();
        var size = 0L;
        foreach (var location in wanted.Distinct())
        {
            if (find(location) is not { } block) break;
            size += block.Transactions.Sum(envelope => (long)envelope.Size);
            if (blocks.Count > 0 && size > WorkMessage.PreferredSize) break;
            blocks.Add(block);
        }

        return new WorkMessage.Bodies(blocks);
    }

    private static List<BlockHeader> ListHeaders(IEnumerable<BlockLocation> locator, BranchView view, IChainReader chain)
    {
        var start = locator.Where(location => IsOnChain(location, view, chain)).Select(location => location.Height + 1);
        if (start.FirstOrDefault() is not (> 0 and var from)) return [];
        var unfinalised = view.Blocks.Select(block => block.Block.Header).Where(header => header.Height >= from);
        return [.. chain.ReadHeaders(from, view.Tip.Height).Concat(unfinalised).Take(WorkMessage.MaxHeaders)];
    }

    private static Block? ReadBlock(BlockLocation wanted, BranchView view, IChainReader chain)
    {
        if (!IsOnChain(wanted, view, chain)) return null;
        if (view.At(wanted.Height) is { } unfinalised) return unfinalised.Block;
        return chain.Read(wanted.Height) is { } record ? Block.FromBytes(record.Block) : null;
    }

    private static bool IsOnChain(BlockLocation location, BranchView view, IChainReader chain) =>
        view.FindCheckpoint(location.Height, chain)?.BlockId == location.BlockId;
}
