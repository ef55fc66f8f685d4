using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Slots;

/// <summary>
/// Gives each height its slot, the unit in which the rules measure time (docs/spec/rules.md#slots).
/// <para>
/// With blocks on demand, a height may last 20 ms or half a minute, so it measures nothing. Block time alone is no good
/// either: after a halt of a day, it would void every acknowledged transaction and all evidence at once. A slot therefore
/// needs both a block and an interval of block time. It is what the height would be if blocks kept their interval.
/// </para>
/// <para>
/// The slot must follow from the state, and yet an idle chain's state must rest. So the state holds a forecast: the next
/// block is empty and only certifies this one, and each block after it closes a slot. Only a block that has transactions,
/// or that breaks the forecast, writes a new one.
/// </para>
/// </summary>
/// <param name="Height">Two above the block that has written it.</param>
/// <param name="Slot">The slot of that height, and of the one before it.</param>
/// <param name="TimeMs">The time of the block that has written it.</param>
public readonly record struct Pace(ulong Height, ulong Slot, long TimeMs)
{
    /// <summary>All zeros while each height is a slot.</summary>
    public static Pace Read(IStateReader state)
    {
        var reader = new CanonicalReader(state.Get(StateKey.Pace));
        return reader.Remaining == 0 ? default : new Pace(reader.U64(), reader.U64(), reader.I64());
    }

    /// <summary>Returns the slot of a past height, whose block has called <see cref="BlockEffects.RememberSlot"/>.</summary>
    public static ulong RecallSlot(IStateReader state, ulong height) =>
        state.Get(StateKey.SlotOf(height)) is { } slot ? new CanonicalReader(slot).U64() : height;

    /// <summary>Returns the slot of the next height.</summary>
    public ulong GetSlot(ulong nextHeight) => Slot + nextHeight - Math.Min(nextHeight, Height);

    /// <summary>Whether the block after a tip is the last of its slot.</summary>
    internal static bool IsClosing(ChainTip tip, long timeMs, bool hasTransactions)
    {
        if (!tip.HasBlocksOnDemand || tip.Height == 0) return true;
        var pace = tip.System.Pace;
        if (!hasTransactions && pace.IsCertifying(tip.Height + 1)) return false;

        // A certifying block that has crossed into the next interval has left that to its child.
        var sinceMs = pace.IsCertifying(tip.Height) ? pace.TimeMs : tip.TimeMs;
        long interval = tip.System.Parameters.BlockIntervalMs;
        return timeMs / interval > sinceMs / interval;
    }

    /// <summary>Writes a new forecast, if the block needs one.</summary>
    internal static void Finish(BlockEffects block, ChainTip tip)
    {
        if (!tip.HasBlocksOnDemand) return;
        if (!block.HasTransactions && tip.System.Pace.GetSlot(block.Height + 1) == block.NextSlot) return;
        block.State.Set(StateKey.Pace, new CanonicalWriter(24).U64(block.Height + 2).U64(block.NextSlot).I64(block.TimeMs).ToArray());
    }

    /// <summary>Whether a height follows the block that has written this forecast.</summary>
    private bool IsCertifying(ulong height) => height + 1 == Height;
}
