using Google.Protobuf;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What happens to a device when its own entry has arrived.</summary>
internal static class PendingEntries
{
    /// <summary>Makes the first of some entries the pending one, which the others follow. Null if there is none.</summary>
    public static PendingEntry? Chain(IReadOnlyList<PendingEntry> entries) =>
        entries.Count == 0 ? null : new PendingEntry(entries[0]) { Following = { entries.Skip(1) } };

    /// <summary>Whether an event may have left in a pending entry or its batch.</summary>
    public static bool Carries(PendingEntry? pending, string eventId) =>
        pending is not null && pending.Following.Prepend(pending).Any(entry => entry.Event?.Id == eventId);

    /// <summary>Whether the home has answered that it has an entry, alone or in a batch.</summary>
    public static bool IsAccepted(PendingEntry? pending) => pending is { Sequence: > 0 } or { IsBatchAccepted: true };

    /// <summary>
    /// Gives the pending entry up, with its batch. Readers skip only so many keys of a sender, so a commit follows a batch.
    /// </summary>
    public static void Drop(CircleState state)
    {
        if (state.Pending?.Following.Count > 0) state.Committer = ByteString.Empty;
        state.Pending = null;
    }

    /// <summary>The home has the entry, so its event leaves the outbox.</summary>
    public static void Acknowledge(DeviceSession session, LocalCircle circle, ulong sequence)
    {
        var pending = circle.State.Pending;
        pending.Sequence = sequence;
        if (pending.Event is { } sent) session.Add(new ReceivedEvent(sent) { Sequence = sequence }, EventStage.Delivered);
        session.Store.Stage(sql => EventTable.MarkArchived(sql, pending.Archived));
    }

    /// <summary>The log has come to the entry, so its commit takes effect.</summary>
    /// <param name="isInEpoch">False if it was restored after another commit.</param>
    public static void Complete(DeviceSession session, LocalCircle circle, ulong sequence, bool isInEpoch)
    {
        var state = circle.State;
        Acknowledge(session, circle, sequence);
        if (isInEpoch && !state.Pending.NextGroup.IsEmpty)
        {
            circle.Adopt(state.Pending.NextGroup);
            circle.NoteNewLeaf(sequence);
            state.Committer = state.Pending.Committer;
            state.NeedsRestart = false;
        }

        state.Pending = Chain(state.Pending.Following);
    }
}
