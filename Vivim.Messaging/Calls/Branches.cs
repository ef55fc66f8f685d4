using Google.Protobuf;
using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Messaging.Calls;

/// <summary>Lets a replica follow a home whose roster has gone back. The replica deletes no entry for that.</summary>
internal static class Branches
{
    /// <summary>Each costs a replay of the roster, and an honest home needs one for each restore.</summary>
    private const int MaxPerSlice = 4;

    /// <summary>Derives the rosters that a slice builds on, and to which the replica's own does not lead.</summary>
    /// <param name="entries">Those of the slice.</param>
    public static List<Roster> Find(Sql sql, Push push, List<CircleEntry> entries)
    {
        if (CircleTable.FindEnd(sql, push.Circle) is not { } end) return [];
        if (end.Roster.Terms.Home != push.Proof.Home || push.Slice.Through < end.Head) return [];
        var changes = entries
            .Where((entry, i) => entry.Body.Change is not null && push.Slice.Entries[i].Sequence > end.Head)
            .ToList();
        var tree = new Lazy<RosterTree>(() => EntryTable.ReadRosters(sql, push.Circle));
        List<ByteString> needed = [];
        var hash = end.Roster.Hash;
        foreach (var change in changes)
        {
            if (change.Body.RosterHash != hash)
            {
                // The home has only taken back what the replica has applied before.
                if (!tree.Value.Add(change)) continue;
                needed.Add(change.Body.RosterHash);
            }

            hash = RosterTree.HashAfter(change);
        }

        if (!push.Slice.RosterHash.IsEmpty && push.Slice.RosterHash != hash) needed.Add(push.Slice.RosterHash);
        if (needed.Count == 0) return [];
        foreach (var change in changes) tree.Value.Add(change);
        return [.. needed.TakeLast(MaxPerSlice).Select(tree.Value.Find).OfType<Roster>()];
    }
}
