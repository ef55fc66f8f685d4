using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Calls;

/// <summary>Lets a replica follow a home whose roster has gone back. The replica deletes no entry for that.</summary>
internal static class Branches
{
    /// <summary>Each costs a replay of the roster, and an honest home needs one for each restore.</summary>
    private const int MaxPerSlice = 4;

    /// <summary>Whether a slice does not simply continue the replica's roster.</summary>
    /// <param name="entries">Those of the slice.</param>
    public static bool HasForked(LogEnd end, Push push, List<CircleEntry> entries)
    {
        if (end.Roster.Terms.Home != push.Proof.Home || push.Slice.Through < end.Head) return false;
        var hash = end.Roster.Hash;
        foreach (var change in ListChanges(end, push, entries))
        {
            if (change.Body.RosterHash != hash) return true;
            hash = RosterTree.HashAfter(change);
        }

        return !push.Slice.RosterHash.IsEmpty && push.Slice.RosterHash != hash;
    }

    /// <summary>Derives the rosters that a slice builds on, and to which the replica's own does not lead.</summary>
    public static List<Roster> Find(Sql sql, LogEnd end, Push push, List<CircleEntry> entries)
    {
        var changes = ListChanges(end, push, entries);
        var tree = EntryTable.ReadRosters(sql, push.Circle);
        List<ByteString> needed = [];
        var hash = end.Roster.Hash;
        foreach (var change in changes)
        {
            if (change.Body.RosterHash != hash)
            {
                // The home has only taken back what the replica has applied before.
                if (!tree.Add(change)) continue;
                needed.Add(change.Body.RosterHash);
            }

            hash = RosterTree.HashAfter(change);
        }

        if (!push.Slice.RosterHash.IsEmpty && push.Slice.RosterHash != hash) needed.Add(push.Slice.RosterHash);
        foreach (var change in changes) tree.Add(change);
        return [.. needed.TakeLast(MaxPerSlice).Select(tree.Find).OfType<Roster>()];
    }

    private static List<CircleEntry> ListChanges(LogEnd end, Push push, List<CircleEntry> entries) =>
        [.. entries.Where((entry, i) => entry.Body.Change is not null && push.Slice.Entries[i].Sequence > end.Head)];
}
