using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Slots;

/// <summary>
/// Finds the heights of recent slots, since a vote names only its height. Slots are grouped into periods, which on a
/// chain with tokens are its epochs. The first slot of a period gets a mark if the heights have gained on the slots since
/// the last mark. Immutable.
/// </summary>
public sealed class SlotMarks
{
    /// <summary>Twice the periods that evidence can reach.</summary>
    private const int MaxMarks = 2 * (int)SystemState.MaxEvidenceEpochs;

    private readonly List<Mark> marks;

    private SlotMarks(List<Mark> marks) => this.marks = marks;

    /// <summary>Those of a chain on which each height has been a slot.</summary>
    public static SlotMarks None { get; } = new([]);

    /// <summary>Marks before this slot are forgotten.</summary>
    public ulong OldestSlot => marks.Count < MaxMarks ? 0 : marks[0].Slot;

    public static SlotMarks Read(IStateReader state)
    {
        var reader = new CanonicalReader(state.Get(StateKey.SlotMarks));
        List<Mark> stored = [];
        var count = reader.Remaining == 0 ? 0 : reader.Count(MaxMarks, 16);
        while (stored.Count < count) stored.Add(new Mark(reader.U64(), reader.U64()));
        return new SlotMarks(stored);
    }

    /// <summary>
    /// Returns a height that is not above the first one of a slot. From <see cref="OldestSlot"/> on, it is not below the
    /// first one of that slot's period either.
    /// </summary>
    public ulong GetFirstHeight(ulong slot)
    {
        var mark = marks.FindLast(one => one.Slot <= slot);
        return mark.Height + (slot - mark.Slot);
    }

    /// <summary>
    /// Returns the proposers of a height at or after the last mark. Electing them from the last change of the validators
    /// would take a starting node minutes after a busy month.
    /// </summary>
    internal ProposerRotation RestoreProposers(IStateReader state, ValidatorSchedule schedule, ulong height)
    {
        if (marks is not [.., var last] || schedule.HasChangeBetween(last.Height, height)) return schedule.Proposers(height);

        var reader = new CanonicalReader(state.Get(StateKey.MarkedProposers));
        var rotation = ProposerRotation.Decode(ref reader, schedule.At(height)!);
        for (var at = last.Height; at < height; at++) rotation = rotation.Next();
        return rotation;
    }

    /// <summary>Marks the next height, if that is due.</summary>
    internal static void Finish(BlockEffects block, ChainTip tip)
    {
        var system = tip.System;
        var period = system.Governance?.EpochHeights ?? Math.Max(1, system.EvidenceAge / SystemState.MaxEvidenceEpochs);
        var next = new Mark(block.NextSlot, block.Height + 1);
        if (!block.ClosesSlot || block.Slot % period != 0 || system.Marks.GetFirstHeight(next.Slot) == next.Height) return;

        List<Mark> kept = [.. system.Marks.marks.TakeLast(MaxMarks - 1), next];
        var list = new CanonicalWriter().U32((uint)kept.Count);
        foreach (var mark in kept) list.U64(mark.Slot).U64(mark.Height);
        block.State.Set(StateKey.SlotMarks, list.ToArray());

        var proposers = new CanonicalWriter();
        system.Schedule.ProposersAfter(block.Height, tip.Proposers).Encode(proposers);
        block.State.Set(StateKey.MarkedProposers, proposers.ToArray());
    }

    private readonly record struct Mark(ulong Slot, ulong Height);
}
