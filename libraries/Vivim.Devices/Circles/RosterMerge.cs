using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Merges into a home's roster the branches that it has lost, and the members of a predecessor (docs/spec/healing.md).
/// The merge is signed as ordinary changes, so every release follows it, and the home orders those of several admins.
/// </summary>
internal static class RosterMerge
{
    /// <summary>Derives what the roster lacks, or null.</summary>
    public static MergePlan? Plan(CircleState state, RosterTree tree, string self)
    {
        if (state is { LostBranches.Count: 0, Succession: null }) return null;
        var current = state.Roster;
        HashSet<string> gone = [];
        Dictionary<string, CircleRole> wanted = [];
        var plan = new MergePlan { MaySign = true };
        foreach (var (difference, later, lost, isAdmin) in ListBranches(state, tree, self))
        {
            var changes = later.Select(entry => entry.Body).Where(body => body.Change is not null).ToList();
            foreach (var body in changes) difference.Observe(body.Sender, body.Change, current);
            difference.DropGrantsOfRemoved([.. lost.Select(entry => entry.Body)], current);
            gone.UnionWith(difference.Gone);
            foreach (var (person, role) in difference.Wanted) wanted[person] = role;
            var isOpen = difference.Gone.Any(person => current.RoleOf(person) != CircleRole.Unspecified)
                || difference.Wanted.Any(one => Lacks(current, one.Key, one.Value));
            plan.MaySign &= isAdmin || !isOpen;

            // The former owner could have made up the lost branch, to take the circle back.
            plan.IsDisputed |= current.RoleOf(self) == CircleRole.Owner
                && changes.Exists(body => body.Change.Role == CircleRole.Owner)
                && (difference.Gone.Contains(self) || (difference.Heir is { } heir && heir != self));
        }

        plan.Excluded.AddRange(current.Members.Select(member => member.Person).Where(gone.Contains));
        plan.Wanted.AddRange(wanted.Where(one => !gone.Contains(one.Key) && Lacks(current, one.Key, one.Value))
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => new CircleMember { Person = one.Key, Role = one.Value }));
        return plan is { Excluded.Count: 0, Wanted.Count: 0 } ? null : plan;
    }

    /// <summary>Returns the next change that the person should sign, or null.</summary>
    public static RosterChange? FindNext(CircleState state, string self)
    {
        var roster = state.Roster;
        var role = roster?.RoleOf(self) ?? CircleRole.Unspecified;
        if (roster is null || role == CircleRole.Unspecified || state is not { IsShutOut: false, Successor: "" }) return null;
        if (state.IsLeaving) return new() { Action = RosterAction.Leave };

        // A change would confirm a successor that only a revoked key has signed.
        if (state.Merge is not { IsDisputed: false } plan || state.Succession is { IsTrusted: false }) return null;
        if (plan.Excluded.Contains(self)) return new() { Action = RosterAction.Leave };
        if (ListReturning(state).Contains(self) && roster.ListJoined().Any())
        {
            return new() { Action = RosterAction.Join, IsMerge = true };
        }

        if (!plan.MaySign || role < CircleRole.Admin) return null;

        var removable = plan.Excluded.Where(person => roster.RoleOf(person) < role).ToList();
        if (removable.Count > 0) return new() { Action = RosterAction.Remove, Persons = { removable } };
        var absent = plan.Wanted.Select(member => member.Person)
            .Where(person => roster.RoleOf(person) == CircleRole.Unspecified)
            .Take(CircleFields.MaxPersons - roster.Members.Count)
            .ToList();
        if (absent.Count > 0) return new() { Action = RosterAction.Invite, Persons = { absent }, IsMerge = true };

        // Ownership goes last, since it takes the right to give roles along.
        var next = plan.Wanted.Where(member => member.Person != self && roster.RoleOf(member.Person) >= CircleRole.Member)
            .MinBy(member => member.Role);
        return role == CircleRole.Owner && next is not null
            ? new() { Action = RosterAction.SetRole, Persons = { next.Person }, Role = next.Role }
            : null;
    }

    /// <summary>Lists the members who are invited again, and whose devices have not yet joined for them.</summary>
    public static IEnumerable<string> ListReturning(CircleState state) =>
        from member in state.Merge?.Wanted ?? []
        where member.Role >= CircleRole.Member && state.Roster.RoleOf(member.Person) == CircleRole.Invited
        select member.Person;

    /// <summary>Returns the roster as it will be once the merge is signed.</summary>
    public static Roster Complete(CircleState state)
    {
        if (state.Merge is not { } plan) return state.Roster;
        var merged = state.Roster.Without([.. plan.Excluded, .. plan.Wanted.Select(member => member.Person)]);
        if (plan.Wanted.Any(member => member.Role == CircleRole.Owner))
        {
            foreach (var owner in merged.Members.Where(member => member.Role == CircleRole.Owner)) owner.Role = CircleRole.Admin;
        }

        merged.Members.AddRange(plan.Wanted.Take(CircleFields.MaxPersons - merged.Members.Count));
        merged.Banned.AddRange(plan.Excluded.Intersect(state.LostBranches.SelectMany(branch => branch.Roster.Banned)));
        foreach (var member in plan.Wanted) merged.Banned.Remove(member.Person);
        return merged;
    }

    public static Roster Without(this Roster roster, IReadOnlyList<string> persons)
    {
        var rest = roster.Clone();
        rest.Members.Clear();
        rest.Members.AddRange(roster.Members.Where(member => !persons.Contains(member.Person)).Select(one => one.Clone()));
        return rest;
    }

    private static IEnumerable<Branch> ListBranches(CircleState state, RosterTree tree, string self)
    {
        var current = state.Roster;
        var path = tree.Trace(current.Hash).Reverse().ToList();
        if (state.Succession is { IsTrusted: true } && path is [{ Body.Succession: { } carried }, ..])
        {
            var difference = new BranchDifference(new Roster(), new Roster { Members = { carried.Members } });

            // That list is only its creator's word, until a predecessor bears it out.
            if (!state.Succession.IsFollowed) difference.Wanted.Remove(self);
            yield return new Branch(difference, path, [], IsAdmin: current.Creator == self || state.Succession.IsFollowed);
        }

        foreach (var branch in state.LostBranches)
        {
            var traced = tree.Trace(branch.Roster.Hash).ToList();
            var shared = (traced.Count > 0 ? traced : tree.Trace(branch.Shared)).ToHashSet();
            var fork = Math.Max(path.FindLastIndex(shared.Contains), 0);
            var atFork = path.Count > 0 ? tree.Find(RosterTree.HashAfter(path[fork])) : null;
            yield return new Branch(
                new BranchDifference(branch.Basis ?? atFork ?? current, branch.Roster),
                path.Skip(fork + 1),
                traced.Except(path).Reverse(),
                IsAdmin: branch.Roster.RoleOf(self) >= CircleRole.Admin);
        }
    }

    /// <summary>An owner loses that role only by giving it away, and joining goes beyond an invitation.</summary>
    private static bool Lacks(Roster roster, string person, CircleRole wanted) => roster.RoleOf(person) switch
    {
        CircleRole.Unspecified => true,
        CircleRole.Owner => false,
        var role => wanted != CircleRole.Invited && wanted != role,
    };

    /// <param name="Later">The home's entries since the fork.</param>
    /// <param name="Lost">The lost branch's entries since then, as far as the journal has them.</param>
    /// <param name="IsAdmin">Whether the person is an admin in the lost branch.</param>
    private sealed record Branch(
        BranchDifference Difference, IEnumerable<CircleEntry> Later, IEnumerable<CircleEntry> Lost, bool IsAdmin);
}
