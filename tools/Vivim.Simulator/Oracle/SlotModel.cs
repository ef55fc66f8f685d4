using Vivim.Protocol.Blocks;

namespace Vivim.Simulator.Oracle;

/// <summary>Counts slots from the whole history of blocks, as docs/spec/rules.md#slots defines them. It reads no state.</summary>
internal sealed class SlotModel
{
    private readonly List<ulong> slots = [0, 1];
    private long comparedMs;
    private bool mayCertify;

    /// <summary>Whether the last block has closed its slot.</summary>
    public bool HasClosed => slots[^1] > slots[^2];

    /// <summary>Returns the slot of a height, up to the one after the last block.</summary>
    public ulong GetSlot(ulong height) => slots[(int)height];

    public void Add(Block block, ulong intervalMs)
    {
        var header = block.Header;
        var isEmpty = block.Transactions.Count == 0;
        var isOnDemand = header.RulesVersion >= 5;
        var isCertifying = isOnDemand && isEmpty && mayCertify;
        var hasCrossed = header.TimeMs / (long)intervalMs > comparedMs / (long)intervalMs;
        var closes = !isOnDemand || header.Height == 1 || (!isCertifying && hasCrossed);

        slots.Add(slots[^1] + (closes ? 1UL : 0));
        if (!isCertifying) comparedMs = header.TimeMs;
        mayCertify = isOnDemand && !isCertifying && (!isEmpty || !closes);
    }
}
