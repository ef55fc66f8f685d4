using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What a lost branch has changed since a fork, less what the home's branch has decided since.</summary>
internal sealed class BranchDifference
{
    private readonly Roster basis;
    private readonly Roster lost;
    private readonly HashSet<string> removed;
    private readonly HashSet<string> left;

    /// <summary>Who has been in the home's branch ever since the fork.</summary>
    private readonly HashSet<string> stayed;

    /// <param name="basis">The roster from which both branches have come.</param>
    public BranchDifference(Roster basis, Roster lost)
    {
        this.basis = basis;
        this.lost = lost;
        stayed = [.. basis.Members.Select(member => member.Person)];
        removed = [.. lost.Banned.Except(basis.Banned)];
        left = [.. stayed.Except(lost.Members.Select(member => member.Person)).Except(removed)];
        Wanted = lost.Members.Where(member => member.Role != basis.RoleOf(member.Person))
            .ToDictionary(member => member.Person, member => member.Role);
    }

    /// <summary>Who must not be in the roster.</summary>
    public IEnumerable<string> Gone => removed.Concat(left);

    /// <summary>The roles that the lost branch has given.</summary>
    public Dictionary<string, CircleRole> Wanted { get; }

    /// <summary>Takes the next change of the home's branch into account.</summary>
    /// <param name="current">The roster in which that branch ends.</param>
    public void Observe(string sender, RosterChange change, Roster current)
    {
        var isGone = removed.Contains(sender) || left.Contains(sender);
        var isDemoted = basis.RoleOf(sender) >= CircleRole.Admin && lost.RoleOf(sender) < CircleRole.Admin
            && Wanted.ContainsKey(sender);
        var isAdmin = !isGone && !isDemoted
            && (lost.RoleOf(sender) >= CircleRole.Admin || current.RoleOf(sender) >= CircleRole.Admin);
        foreach (var person in change.Persons.DefaultIfEmpty(sender))
        {
            var lostRole = lost.RoleOf(person);
            switch (change.Action)
            {
                case RosterAction.Invite when isGone || (isDemoted && current.Terms.Kind == CircleKind.Private):
                    // Otherwise a removed member could read on under another name.
                    if (lostRole == CircleRole.Unspecified) removed.Add(person);
                    break;
                case RosterAction.Invite when isAdmin && !stayed.Contains(person):
                    removed.Remove(person);
                    break;
                case RosterAction.Remove when isGone || isDemoted:
                    if (lostRole != CircleRole.Unspecified) Wanted[person] = lostRole;
                    break;
                case RosterAction.Remove:
                    removed.Remove(person);
                    Forget(person);
                    break;
                case RosterAction.Leave:
                    Forget(person);
                    break;
                case RosterAction.SetRole when !isGone:
                    Wanted.Remove(person);
                    if (change.Role == CircleRole.Owner && lost.RoleOf(sender) == CircleRole.Owner) Wanted.Remove(sender);
                    break;
                default:
                    break;
            }
        }
    }

    private void Forget(string person)
    {
        left.Remove(person);
        stayed.Remove(person);
        Wanted.Remove(person);
    }
}
