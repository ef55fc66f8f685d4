using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Continues a circle at another home, without the help of the old one (docs/spec/healing.md).</summary>
internal static class Successors
{
    /// <summary>With 256 members, a creation has room for no more.</summary>
    private const int MaxCarriedBans = 128;

    /// <summary>Creates a circle's successor at the called operator, and invites the members.</summary>
    /// <returns>The successor's id.</returns>
    public static async Task<string> CreateAsync(
        DeviceSession session, LogWriter writer, string id, CancellationToken cancellation)
    {
        var circle = session.GetNewest(id);
        if (!circle.Kind.IsNamed() || circle.State.IsLeaving || !IsOwner(circle, session.Self))
        {
            throw new VivimException(ErrorReason.CircleForbidden.Name, "only its owner may move a circle");
        }

        var roster = RosterMerge.Complete(circle.State);
        var terms = new CircleTerms(roster.Terms)
        {
            Home = session.Home,
            Name = roster.ShownName(),
            Salt = DeviceSession.GenerateSalt(),
        };
        var succession = new Succession
        {
            Predecessors = { ListVerified(session, circle).Prepend(circle.Id).Take(CircleFields.MaxPredecessors) },
            RosterHash = roster.Hash,
            Members = { roster.Members },
            Banned = { roster.Banned.Distinct().TakeLast(MaxCarriedBans) },
        };
        var successor = await writer.OpenAsync(terms, cancellation, succession);
        LinkAll(session);
        await RosterWriter.MergeAsync(session, writer, successor, cancellation);
        return successor.Id;
    }

    /// <summary>Lists the circles that this device has replaced by one, newest first.</summary>
    public static IEnumerable<string> ListVerified(DeviceSession session, LocalCircle circle) =>
        session.Store.Read(sql => LineageTable.ListFormer(sql, Conversation.OfCircle(circle.Id)))
            .Select(conversation => Conversation.FindCircle(conversation)!)
            .OrderByDescending(id => session.GetCircle(id).State.Succession?.Created)
            .Take(CircleFields.MaxPredecessors);

    /// <summary>Notes what an entry of a circle with predecessors says for the succession.</summary>
    public static void Observe(DeviceSession session, LocalCircle circle, VerifiedEntry verified)
    {
        var state = circle.State;
        var body = verified.Entry.Body;
        if (body is { Create: not null, Succession: not null } && state.Succession is null)
        {
            state.Succession = new SuccessionState { Created = verified.Sequence };

            // A store written by 0.1 has the creation as an ordinary one.
            if (state.Roster.Predecessors.Count == 0) state.Roster.Predecessors.AddRange(verified.Roster.Predecessors);
        }

        if (state.Succession is not { } succession) return;
        if (body.Sender == session.Self && body.Succession is { } own)
        {
            succession.Vouched.Clear();
            succession.Vouched.AddRange(own.Predecessors.Where(CircleFields.IsId).Take(CircleFields.MaxPredecessors));
        }

        // The thief of a revoked key could run an operator that takes it. Devices write empty packets unasked.
        var isConfirmed = (body.Sender == state.Roster.Creator || body.Sender == session.Self)
            && body.Change?.Action != RosterAction.Leave
            && (verified.Entry.ChangesRoster || !body.PayloadHash.IsEmpty)
            && !verified.Standing.IsFormer;
        if (succession.IsTrusted || !(isConfirmed || state.Roster.Terms.Home == session.Home)) return;
        succession.IsTrusted = true;
        RosterFollower.PlanMerge(session, circle);
    }

    /// <summary>Replaces each circle whose owner has signed a successor. Call it after all logs are read.</summary>
    public static void LinkAll(DeviceSession session)
    {
        var candidates = session.ListCircles()
            .Where(circle => circle.State.Succession is not null)
            .OrderBy(circle => circle.State.Succession.Created);
        foreach (var candidate in candidates)
        {
            foreach (var id in candidate.State.Roster.Predecessors.Union(candidate.State.Succession.Vouched).ToList())
            {
                TryLink(session, candidate, session.GetNewest(id));
            }
        }
    }

    private static bool IsOwner(LocalCircle circle, string person) =>
        RosterMerge.Complete(circle.State).RoleOf(person) == CircleRole.Owner;

    private static void TryLink(DeviceSession session, LocalCircle candidate, LocalCircle former)
    {
        var newest = session.GetNewest(candidate.Id);
        var succession = candidate.State.Succession;
        var roster = candidate.State.Roster;
        var isVouched = succession.Vouched.Contains(former.Id);
        if (former == newest) return;
        if (former.State.Roster is null)
        {
            // This device has that time only from the archive.
            if (isVouched) Link(session, former, newest);
            return;
        }

        if (!former.Kind.IsNamed() || !succession.IsTrusted) return;
        if (!roster.Predecessors.Contains(former.Id) && former.State.Succession?.Created > newest.State.Succession.Created)
        {
            // The owner has moved one circle twice, as from two devices. The later move counts.
            if (IsOwner(newest, former.State.Roster.Creator) && IsOwner(former, roster.Creator)) Link(session, newest, former);
            return;
        }

        var carried = candidate.Journal.Rosters.Trace(roster.Hash).LastOrDefault()?.Body.Succession;
        var basis = carried is null ? null : session.GetCircle(roster.Predecessors[0]).Journal.Rosters.Find(carried.RosterHash);
        var wasOwner = isVouched && basis?.Circle == former.Id && basis.RoleOf(roster.Creator) == CircleRole.Owner;
        if (IsOwner(former, roster.Creator)) CarryOver(session, former, newest, basis ?? former.State.Roster);
        else if (!wasOwner) return;
        Link(session, former, newest);
    }

    /// <summary>Keeps what this device knows of the old circle and its owner did not, such as a removal.</summary>
    /// <param name="basis">The roster that the owner had, or this device's if it does not know that one.</param>
    private static void CarryOver(DeviceSession session, LocalCircle former, LocalCircle successor, Roster basis)
    {
        var known = RosterMerge.Complete(former.State);
        var state = successor.State;
        state.Succession.IsFollowed |= known.RoleOf(session.Self) >= CircleRole.Member;
        state.IsLeaving |= former.State.IsLeaving && state.Roster.RoleOf(session.Self) == CircleRole.Invited;
        if (!basis.Members.Equals(known.Members))
        {
            state.LostBranches.Add(new LostBranch { Roster = known, Basis = basis });
        }

        RosterFollower.PlanMerge(session, successor);
    }

    /// <summary>Continues a circle's conversation in another circle.</summary>
    public static void Link(DeviceSession session, LocalCircle former, LocalCircle successor)
    {
        former.State.Successor = successor.Id;
        session.Store.Stage(
            sql => EventTable.Continue(sql, Conversation.OfCircle(former.Id), Conversation.OfCircle(successor.Id)));
        session.Stage(successor);
        session.Save(former);
    }
}
