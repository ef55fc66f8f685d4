using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>
/// Decides who may append what to a circle. The home applies these rules, and each device applies them again,
/// so an operator cannot add a person.
/// </summary>
public static class RosterCore
{
    /// <summary>A circle forgets its oldest bans beyond this many.</summary>
    private const int MaxBanned = 1_024;

    /// <summary>The role of a person, or Unspecified for an outsider.</summary>
    public static CircleRole RoleOf(this Roster roster, string person) =>
        roster.Find(person)?.Role ?? CircleRole.Unspecified;

    /// <summary>The persons who read the circle's messages.</summary>
    public static IEnumerable<string> ListJoined(this Roster roster) =>
        roster.Members.Where(member => member.Role >= CircleRole.Member).Select(member => member.Person);

    /// <summary>The other person of a direct circle.</summary>
    public static string PeerOf(this Roster roster, string person) =>
        person == roster.Creator ? roster.Terms.Peer : roster.Creator;

    /// <summary>The name that people see.</summary>
    public static string ShownName(this Roster roster) => roster.Name.Length > 0 ? roster.Name : roster.Terms.Name;

    /// <inheritdoc cref="ShownName(Roster)"/>
    public static string ShownName(this PublicCircle circle) =>
        CircleFields.IsName(circle.Name) ? circle.Name : circle.Terms.Name;

    /// <summary>Returns the roster with the name that an admin's entry gives it, or else the same object.</summary>
    /// <param name="sequence">The entry's first sequence, since a restored entry may come after a newer one.</param>
    public static Roster Rename(Roster roster, CircleEntry entry, ulong sequence) =>
        MayRename(roster, entry) && sequence > roster.NameSequence
            ? new Roster(roster) { Name = entry.Body.Name, NameSequence = sequence }
            : roster;

    /// <summary>Returns a roster of another branch with the present name, which belongs to no branch.</summary>
    public static Roster SwitchTo(this Roster roster, Roster branch) =>
        new(branch) { Name = roster.Name, NameSequence = roster.NameSequence };

    /// <summary>Returns the roster after an entry. The given one stays unchanged.</summary>
    /// <param name="roster">Null before the circle's creation.</param>
    /// <exception cref="CallRefusedException">The entry may not follow.</exception>
    public static Roster Apply(Roster? roster, CircleEntry entry)
    {
        var body = entry.Body;
        if (body.Create is { } terms)
        {
            return roster is null ? Create(body, terms) : throw ErrorReason.CircleExists.Because();
        }

        if (roster is null || roster.Circle != body.Circle || !MayKnow(roster, body))
        {
            throw ErrorReason.CircleUnknown.Because($"you are in no circle {body.Circle}");
        }

        if (body.RosterHash != roster.Hash) throw ErrorReason.CircleConflict.Because("the circle's members have changed");
        if (body.Change is not { } change)
        {
            ValidateWriter(roster, entry);
            return roster;
        }

        Require(roster.Terms.Kind.IsNamed(), "the members of this kind of circle never change");
        var next = roster.Clone();
        next.Hash = ByteString.CopyFrom(entry.Id.Bytes);
        Change(next, body.Sender, change);
        return next;
    }

    /// <summary>Only a public circle admits to an outsider that it exists.</summary>
    private static bool MayKnow(Roster roster, EntryBody body) =>
        roster.Terms.Kind == CircleKind.Public || roster.Find(body.Sender) is not null;

    /// <summary>Nodes keep such an entry for ever, so it must be small.</summary>
    private static bool MayRename(Roster roster, CircleEntry entry) =>
        CircleFields.IsName(entry.Body.Name)
        && entry is { Body: { Packet: not null, PayloadHash.IsEmpty: true }, BeginsEpoch: false }
        && entry.Message.Body.Length <= 1 << 10
        && roster.Terms.Kind.IsNamed()
        && roster.RoleOf(entry.Body.Sender) >= CircleRole.Admin;

    private static Roster Create(EntryBody body, CircleTerms terms)
    {
        if (body.Circle != CircleId.Derive(terms, body.Sender))
        {
            throw ErrorReason.InvalidArgument.Because("the circle's id is not that of its terms");
        }

        var roster = new Roster
        {
            Circle = body.Circle,
            Terms = terms,
            Creator = body.Sender,
            Hash = ByteString.CopyFrom(Convert.FromHexString(body.Circle)),
        };
        var isPair = terms.Kind.IsPair();
        roster.Add(body.Sender, isPair ? CircleRole.Member : CircleRole.Owner);
        if (isPair) roster.Add(terms.Peer, CircleRole.Member);
        if (body.Succession is { } succession) Succeed(roster, succession);
        return roster;
    }

    /// <summary>Logs written by 0.1 have the field unchecked, so a bad one must not count as the home's fault.</summary>
    private static void Succeed(Roster roster, Succession succession)
    {
        Require(roster.Terms.Kind.IsNamed(), "this kind of circle continues no other");
        try
        {
            CircleFields.Validate(succession);
        }
        catch (MalformedException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }

        roster.Predecessors.AddRange(succession.Predecessors);
        roster.Banned.AddRange(succession.Banned);
    }

    private static void ValidateWriter(Roster roster, CircleEntry entry)
    {
        var body = entry.Body;
        var kind = roster.Terms.Kind;
        Require(roster.RoleOf(body.Sender) >= CircleRole.Member, "only the circle's members may write to it");
        Require((kind == CircleKind.Notices) == (body.Notice is not null), "notices have circles of their own");
        Require(body.Name.Length == 0 || MayRename(roster, entry), "only admins may rename a circle, by an empty packet");
        if (body.Notice is not null) return;
        if (body.Grant is { } grant)
        {
            Require(kind.IsAudience(), "this kind of circle has no grants");
            Require(kind == CircleKind.Friends || grant.Persons.SequenceEqual([body.Sender]), "an archive is not shared");
            return;
        }

        Require(!kind.IsAudience() || !entry.BeginsEpoch, "this kind of circle has no commits");
        var recipient = kind == CircleKind.Direct ? roster.PeerOf(body.Sender) : "";
        Require(body.Packet.Recipient == recipient, "the packet names the wrong recipient");
    }

    private static void Change(Roster roster, string sender, RosterChange change)
    {
        var role = roster.RoleOf(sender);
        switch (change.Action)
        {
            case RosterAction.Invite:
                foreach (var person in change.Persons) Invite(roster, role, person);
                break;
            case RosterAction.Join:
                Join(roster, sender, role);
                break;
            case RosterAction.Leave:
                Leave(roster, sender);
                break;
            case RosterAction.Remove:
                foreach (var person in change.Persons) Remove(roster, role, person);
                break;
            case RosterAction.Release:
                // Whoever applies this has checked on the chain that the owner is erased.
                Require(role >= CircleRole.Member, "only the circle's members may release its owner");
                Require(roster.RoleOf(change.Persons[0]) == CircleRole.Owner, $"{change.Persons[0]} is not the owner");
                Leave(roster, change.Persons[0]);
                break;
            default:
                SetRole(roster, sender, change.Persons[0], change.Role);
                break;
        }
    }

    private static void Invite(Roster roster, CircleRole role, string person)
    {
        Require(role >= CircleRole.Member, "only the circle's members may invite");
        Require(
            role >= CircleRole.Admin || roster.Terms.Kind != CircleKind.Private, "only admins may invite to this circle");
        Require(roster.Find(person) is null, $"{person} is already in the circle, or invited");
        Require(!roster.Banned.Remove(person) || role >= CircleRole.Admin, $"only an admin may invite {person} again");
        roster.Add(person, CircleRole.Invited);
    }

    private static void Join(Roster roster, string sender, CircleRole role)
    {
        Require(role < CircleRole.Member, "you are already in the circle");
        Require(roster.ListJoined().Any(), "the circle has ended: all its members have left");
        Require(!roster.Banned.Contains(sender), "you were removed from the circle, so an admin must invite you");
        roster.Members.Remove(roster.Find(sender) ?? new CircleMember());
        roster.Add(sender, CircleRole.Member);
    }

    private static void Leave(Roster roster, string sender)
    {
        var leaving = roster.Find(sender) ?? throw ErrorReason.CircleForbidden.Because("you are not in the circle");
        roster.Members.Remove(leaving);
        // MaxBy returns the first of equals, so the oldest admin or member inherits.
        if (leaving.Role == CircleRole.Owner
            && roster.Members.MaxBy(one => one.Role) is { Role: >= CircleRole.Member } heir)
        {
            heir.Role = CircleRole.Owner;
        }
    }

    private static void Remove(Roster roster, CircleRole role, string person)
    {
        Require(role >= CircleRole.Admin, "only admins may remove people");
        var removed = roster.Find(person) ?? throw ErrorReason.CircleForbidden.Because($"{person} is not in the circle");
        Require(removed.Role < role, "only the owner may remove an admin, and nobody the owner");
        roster.Members.Remove(removed);
        roster.Banned.Add(person);
        if (roster.Banned.Count > MaxBanned) roster.Banned.RemoveAt(0);
    }

    private static void SetRole(Roster roster, string sender, string person, CircleRole role)
    {
        Require(roster.RoleOf(sender) == CircleRole.Owner, "only the owner may give roles");
        Require(person != sender, "to step down, make another member the owner");
        Require(roster.RoleOf(person) >= CircleRole.Member, $"{person} has not joined the circle");
        roster.Find(person)!.Role = role;
        if (role == CircleRole.Owner) roster.Find(sender)!.Role = CircleRole.Admin;
    }

    private static CircleMember? Find(this Roster roster, string person) =>
        roster.Members.FirstOrDefault(member => member.Person == person);

    private static void Add(this Roster roster, string person, CircleRole role)
    {
        if (roster.Members.Count >= CircleFields.MaxPersons)
        {
            throw ErrorReason.CircleFull.Because($"a circle has at most {CircleFields.MaxPersons} people");
        }

        roster.Members.Add(new CircleMember { Person = person, Role = role });
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition) throw ErrorReason.CircleForbidden.Because(problem);
    }
}
