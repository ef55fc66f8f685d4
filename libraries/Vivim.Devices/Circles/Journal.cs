using Google.Protobuf;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>One circle's part of the <see cref="JournalTable"/>, with what an operation has only staged so far.</summary>
internal sealed class Journal(string circle, DeviceStore store)
{
    /// <summary>As long as a node keeps a message by default.</summary>
    private const long KeepMs = 90 * TimeSpan.MillisecondsPerDay;

    private readonly HashSet<Hash256> staged = [];
    private readonly SortedList<ulong, ByteString> rosterHashes = [];
    private RosterTree? rosters;

    /// <summary>All rosters that the device has verified.</summary>
    public RosterTree Rosters => rosters ??= LoadRosters();

    /// <summary>The sequence before which journals have no messages.</summary>
    public static ulong FindOldest(long nowMs) => (ulong)Math.Max(nowMs - KeepMs, 0) * 1_000;

    public bool Contains(CircleEntry entry) =>
        staged.Contains(entry.Id) || store.Read(sql => JournalTable.Contains(sql, entry.Id.ToString()));

    /// <summary>Stages an entry. An archive is filled again from the events, and a notice is built anew.</summary>
    public void Add(DeviceSession session, VerifiedEntry verified, LoggedEntry logged)
    {
        var (entry, sequence, _, roster) = verified;
        if (roster.Terms.Kind is CircleKind.Archive or CircleKind.Notices) return;
        staged.Add(entry.Id);
        if (entry.ChangesRoster && Rosters.Add(entry)) rosterHashes[sequence] = roster.Hash;
        var slot = new EntrySlot(Conversation.Of(roster, session.Self), entry.Body.Sender, sequence);
        store.Stage(sql =>
        {
            var isErased = EventTable.Find(sql, slot) is { IsErased: true };
            JournalTable.Add(sql, entry, logged, isErased ? ByteString.Empty : entry.Message.Payload);

            // A restore may have brought the payload back.
            if (isErased && !entry.Message.Payload.IsEmpty) WithdrawalTable.Add(sql, circle, sequence, slot.Sender);
        });
    }

    /// <summary>Returns the roster that an entry names, or for a restored packet at least that of its time.</summary>
    public Roster? FindRoster(CircleEntry entry, LoggedEntry logged)
    {
        if (Rosters.Find(entry.Body.RosterHash) is { } named) return named;
        if (entry.Body.Packet is null || logged.OriginalSequence == 0) return null;
        var hash = rosterHashes.LastOrDefault(one => one.Key < logged.OriginalSequence).Value;
        return hash is not null && Rosters.Find(hash) is { } earlier && earlier.Terms.Kind.IsNamed() ? earlier : null;
    }

    private RosterTree LoadRosters()
    {
        var tree = new RosterTree([]);
        foreach (var logged in store.Read(sql => JournalTable.ListLasting(sql, circle)))
        {
            var entry = CircleEntry.Decode(logged.Entry);
            if (tree.Add(entry)) rosterHashes[logged.Sequence] = RosterTree.HashAfter(entry);
        }

        return tree;
    }
}
