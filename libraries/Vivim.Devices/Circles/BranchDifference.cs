using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What a lost branch has changed since a fork, less what the home's branch has decided since.</summary>
internal sealed class BranchDifference
{
    private readonly Roster lost;
    private readonly HashSet<string> removed;
    private readonly HashSet<string> left;

    /// <summary>Who has been in the home's branch ever since the fork.</summary>
    private readonly HashSet<string> stayed;

    /// <summary>Who has a higher role in the home's branch than they should.</summary>
    private readonly HashSet<string> demoted;

    /// <param name="basis">The roster from which both branches have come.</param>
    public BranchDifference(Roster basis, Roster lost)
    {
        this.lost = lost;
        stayed = [.. basis.Members.Select(member => member.Person)];
        removed = [.. lost.Banned.Except(basis.Banned)];
        left = [.. stayed.Except(lost.Members.Select(member => member.Person)).Except(removed)];
        Wanted = lost.Members.Where(member => member.Role != basis.RoleOf(member.Person))
            .ToDictionary(member => member.Person, member => member.Role);
        demoted = [.. Wanted.Keys.Where(person => Wanted[person] < basis.RoleOf(person))];
        if (basis.Members.Count > 0) Heir = Wanted.Keys.FirstOrDefault(person => Wanted[person] == CircleRole.Owner);
    }

    /// <summary>Who must not be in the roster.</summary>
    public IEnumerable<string> Gone => removed.Concat(left);

    /// <summary>The roles that the lost branch has given.</summary>
    public Dictionary<string, CircleRole> Wanted { get; }

    /// <summary>Whom the lost branch has made the owner, until the home's branch does so too.</summary>
    public string? Heir { get; private set; }

    /// <summary>Takes the next change of the home's branch into account.</summary>
    /// <param name="current">The roster in which that branch ends.</param>
    public void Observe(string sender, RosterChange change, Roster current)
    {
        var limit = FindRoleLimit(sender);
        var isAdmin = limit >= CircleRole.Admin
            && (lost.RoleOf(sender) >= CircleRole.Admin || current.RoleOf(sender) >= CircleRole.Admin);
        foreach (var person in change.Persons.DefaultIfEmpty(sender))
        {
            var lostRole = lost.RoleOf(person);
            var needsAdmin = current.Terms.Kind == CircleKind.Private || lost.Banned.Contains(person);
            switch (change.Action)
            {
                case RosterAction.Invite when limit < (needsAdmin ? CircleRole.Admin : CircleRole.Member):
                    // Otherwise a removed member could read on under another name.
                    if (lostRole == CircleRole.Unspecified) removed.Add(person);
                    break;
                case RosterAction.Invite when isAdmin && !change.IsMerge && !stayed.Contains(person):
                    removed.Remove(person);
                    break;
                case RosterAction.Remove when limit < CircleRole.Admin || (limit == CircleRole.Admin && lostRole >= limit):
                    if (lostRole != CircleRole.Unspecified) Wanted[person] = lostRole;
                    break;
                case RosterAction.Remove:
                    removed.Remove(person);
                    Forget(person);
                    break;
                case RosterAction.Leave or RosterAction.Release:
                    // Anybody may inherit the circle now.
                    if (lostRole == CircleRole.Owner) demoted.Clear();
                    Forget(person);
                    break;
                case RosterAction.SetRole when limit == CircleRole.Owner || change.Role == lostRole:
                    AcceptRole(sender, person, change.Role);
                    break;
                case RosterAction.SetRole:
                    Wanted[person] = FindLostRole(person);
                    demoted.Add(person);
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>
    /// Drops the invitations and roles that come from somebody whom the home's branch has removed. They could have made
    /// up the lost branch afterwards. Call it after <see cref="Observe"/>.
    /// </summary>
    /// <param name="changes">Those of the lost branch, oldest first.</param>
    public void DropGrantsOfRemoved(List<EntryBody> changes, Roster current)
    {
        var distrusted = current.Banned.Where(person => !Wanted.ContainsKey(person)).ToHashSet();

        // Whoever has removed them on the lost branch too bears out what came before.
        var removals = changes.FindAll(
            body => body.Change?.Action == RosterAction.Remove && current.RoleOf(body.Sender) >= CircleRole.Admin);
        distrusted.ExceptWith(removals.SelectMany(body => body.Change.Persons));
        foreach (var body in changes.Where(body => body.Change?.Action is RosterAction.Invite or RosterAction.SetRole))
        {
            if (!distrusted.Contains(body.Sender)) continue;
            foreach (var person in body.Change.Persons)
            {
                // Somebody else has invited them too.
                if (body.Change.Action == RosterAction.Invite && current.RoleOf(person) != CircleRole.Unspecified) continue;
                Wanted.Remove(person);
                distrusted.Add(person);
            }
        }
    }

    /// <summary>Returns the highest role in which a person's change on the home's branch counts.</summary>
    private CircleRole FindRoleLimit(string person)
    {
        if (removed.Contains(person) || left.Contains(person)) return CircleRole.Unspecified;
        return Heir is not null || demoted.Contains(person) ? FindLostRole(person) : CircleRole.Owner;
    }

    /// <summary>Somebody who has joined only on the home's branch counts as a member.</summary>
    private CircleRole FindLostRole(string person) =>
        lost.RoleOf(person) is var role and > CircleRole.Member ? role : CircleRole.Member;

    private void AcceptRole(string sender, string person, CircleRole role)
    {
        Wanted.Remove(person);
        demoted.Remove(person);
        if (sender == Heir || role == CircleRole.Owner) Heir = null;
        if (role != CircleRole.Owner || lost.RoleOf(sender) < CircleRole.Admin) return;
        Wanted.Remove(sender);
        demoted.Remove(sender);
    }

    private void Forget(string person)
    {
        left.Remove(person);
        stayed.Remove(person);
        demoted.Remove(person);
        if (person == Heir) Heir = null;
        Wanted.Remove(person);
    }
}
