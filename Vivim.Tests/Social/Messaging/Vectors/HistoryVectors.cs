using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.Vectors.Bodies;
using static Vivim.Tests.Social.Messaging.Vectors.Cast;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>Logs of circles. The rosters are written out here, and do not come from the code under test.</summary>
internal static class HistoryVectors
{
    private const string Forbidden = "CIRCLE_FORBIDDEN";
    private const string Unknown = "CIRCLE_UNKNOWN";
    private const string Conflict = "CIRCLE_CONFLICT";
    private const string WrongId = "INVALID_ARGUMENT";

    public static List<HistoryVector> Make() =>
    [
        MakePrivate(), MakeInvite(), MakePublic(), MakeDirect(), MakeNotices(), MakeFriends(), MakeArchive(), MakeReplays(),
    ];

    private static HistoryVector MakePrivate()
    {
        var log = new Log(CircleKind.Private);
        log.Create("alice:owner");
        log.Refuse("an outsider joins", Bob, Join(), Unknown);
        log.Accept("the owner invites", Alice, Invite(Bob, Carol), "alice:owner bob:invited carol:invited");
        log.Refuse("an invited person writes", Bob, Packet(), Forbidden);
        log.Refuse("an invited person gets a role", Alice, SetRole(CircleRole.Admin, Bob), Forbidden);
        log.Accept("who joins moves to the end", Bob, Join(), "alice:owner carol:invited bob:member");
        log.Accept("the other one joins", Carol, Join(), "alice:owner bob:member carol:member");
        log.Accept("a member commits", Bob, Commit());
        log.Refuse("a packet names a recipient", Bob, Packet(Alice), Forbidden);
        log.Refuse("a named circle gets a grant", Alice, Grant(Bob), Forbidden);
        log.Refuse("a named circle gets a notice", Alice, Notice(), Forbidden);
        log.Refuse("a member invites", Bob, Invite(Dave), Forbidden);
        log.Refuse("a member removes", Bob, Remove(Carol), Forbidden);
        log.Accept("a new admin", Alice, SetRole(CircleRole.Admin, Carol), "alice:owner bob:member carol:admin");
        log.Refuse("an admin gives a role", Carol, SetRole(CircleRole.Admin, Bob), Forbidden);
        log.Refuse("an admin removes a member and the owner", Carol, Remove(Bob, Alice), Forbidden);
        log.Refuse("the owner gives herself a role", Alice, SetRole(CircleRole.Member, Alice), Forbidden);
        log.Accept("an admin succeeds the owner before an older member", Alice, Leave(), "bob:member carol:owner");
        log.Refuse("the former owner writes", Alice, Packet(), Unknown);
        log.Accept("a new owner makes the former an admin", Carol, SetRole(CircleRole.Owner, Bob), "bob:owner carol:admin");
        log.Accept("the owner removes an admin", Bob, Remove(Carol), "bob:owner", banned: "carol");
        return log.Finish("a private circle");
    }

    private static HistoryVector MakeInvite()
    {
        var log = new Log(CircleKind.Invite);
        log.Create("alice:owner");
        log.Accept("the owner invites", Alice, Invite(Bob), "alice:owner bob:invited");
        log.Refuse("an invited person invites", Bob, Invite(Carol), Forbidden);
        log.Refuse("a person is invited again", Alice, Invite(Bob), Forbidden);
        log.Accept("the invited person joins", Bob, Join(), "alice:owner bob:member");
        log.Accept("a member invites", Bob, Invite(Carol, Dave), "alice:owner bob:member carol:invited dave:invited");
        log.Accept("an invited person declines", Dave, Leave(), "alice:owner bob:member carol:invited");
        log.Refuse("an outsider is removed", Alice, Remove(Dave), Forbidden);
        log.Accept("a member succeeds the owner", Alice, Leave(), "bob:owner carol:invited");
        log.Accept("an invited person does not", Bob, Leave(), "carol:invited");
        log.Refuse("nobody joins a circle without members", Carol, Join(), Forbidden);
        return log.Finish("a circle by invitation");
    }

    private static HistoryVector MakePublic()
    {
        Actor[] crowd = [.. Enumerable.Range(0, CircleFields.MaxPersons).Select(i => new Actor($"person {i}"))];
        var log = new Log(CircleKind.Public);
        log.Create("alice:owner");
        log.Refuse("an outsider writes", Bob, Packet(), Forbidden);
        log.Refuse("an outsider leaves", Bob, Leave(), Forbidden);
        log.Refuse("the owner invites 256 persons", Alice, Invite(crowd), "CIRCLE_FULL");
        log.Accept("anybody joins", Bob, Join(), "alice:owner bob:member");
        log.Refuse("a member joins again", Bob, Join(), Forbidden);
        log.Accept("another person joins", Carol, Join(), "alice:owner bob:member carol:member");
        log.Accept("a removal bans", Alice, Remove(Carol), "alice:owner bob:member", banned: "carol");
        log.Refuse("a banned person joins", Carol, Join(), Forbidden);
        log.Refuse("a member invites a banned person", Bob, Invite(Carol), Forbidden);
        log.Accept("the owner's invitation lifts the ban", Alice, Invite(Carol), "alice:owner bob:member carol:invited");
        log.Accept("she joins again", Carol, Join(), "alice:owner bob:member carol:member");
        log.Accept("the first member succeeds the owner", Alice, Leave(), "bob:owner carol:member");
        return log.Finish("a public circle");
    }

    private static HistoryVector MakeDirect()
    {
        var log = new Log(CircleKind.Direct);
        log.Create("alice:member bob:member");
        log.Accept("the creator writes", Alice, Packet(Bob));
        log.Accept("the peer writes", Bob, Packet(Alice));
        log.Refuse("a packet names no recipient", Alice, Packet(), Forbidden);
        log.Refuse("a packet names a third person", Alice, Packet(Carol), Forbidden);
        log.Refuse("a third person writes", Carol, Packet(Alice), Unknown);
        log.Refuse("a person invites", Alice, Invite(Carol), Forbidden);
        log.Refuse("a person leaves", Bob, Leave(), Forbidden);
        log.Refuse("a direct circle gets a notice", Alice, Notice(), Forbidden);
        return log.Finish("a direct circle");
    }

    private static HistoryVector MakeNotices()
    {
        var log = new Log(CircleKind.Notices);
        log.Create("alice:member bob:member");
        log.Accept("the creator sends a notice", Alice, Notice());
        log.Accept("the peer sends one", Bob, Notice());
        log.Refuse("a third person sends one", Carol, Notice(), Unknown);
        log.Refuse("a person writes a packet", Alice, Packet(), Forbidden);
        log.Refuse("a person grants a key", Alice, Grant(Bob), Forbidden);
        log.Refuse("a person invites", Alice, Invite(Carol), Forbidden);
        log.Refuse("a person leaves", Bob, Leave(), Forbidden);
        return log.Finish("a circle of notices");
    }

    private static HistoryVector MakeFriends()
    {
        var log = new Log(CircleKind.Friends);
        log.Create("alice:owner");
        log.Accept("the creator grants a key", Alice, Grant(Alice, Bob));
        log.Accept("the creator posts", Alice, Packet());
        log.Refuse("a friend posts", Bob, Packet(), Unknown);
        log.Refuse("the creator commits", Alice, Commit(), Forbidden);
        log.Refuse("the creator restarts", Alice, Restart(), Forbidden);
        log.Refuse("the creator invites", Alice, Invite(Bob), Forbidden);
        return log.Finish("a person's friends");
    }

    private static HistoryVector MakeArchive()
    {
        var log = new Log(CircleKind.Archive);
        log.Create("alice:owner");
        log.Accept("a grant names the creator", Alice, Grant(Alice));
        log.Refuse("a grant names another person too", Alice, Grant(Alice, Bob), Forbidden);
        return log.Finish("an archive");
    }

    private static HistoryVector MakeReplays()
    {
        var log = new Log(CircleKind.Public);
        var other = new Log(CircleKind.Invite);
        log.Refuse("a packet comes before the creation", Alice, Packet(), Unknown);
        log.Refuse("a creation has other terms", Alice, new() { Create = CreateTerms(CircleKind.Invite) }, WrongId);
        log.Refuse("a creation has another creator", Bob, new() { Create = CreateTerms(CircleKind.Public) }, WrongId);
        log.Create("alice:owner");
        other.Create("alice:owner");
        log.Replay("a change comes from another circle", other.Accept("", Alice, Invite(Bob), ""), Unknown);
        var packet = log.Accept("the owner writes", Alice, Packet());
        var joining = log.Accept("a person joins", Bob, Join(), "alice:owner bob:member");
        log.Replay("a packet is replayed after a change", packet, Conflict);
        log.Accept("he leaves", Bob, Leave(), "alice:owner");
        log.Replay("his joining is replayed on the same members", joining, Conflict);
        return log.Finish("entries in the wrong place");
    }

    private sealed class Log
    {
        private readonly CircleTerms terms;
        private readonly string circle;
        private readonly List<StepVector> steps = [];
        private StepVector roster;

        public Log(CircleKind kind)
        {
            terms = CreateTerms(kind);
            circle = CircleId.Derive(terms, Alice.Did);
            roster = new StepVector("", [], Hash: Convert.FromHexString(circle));
        }

        public void Create(string members) => Accept("the creation", Alice, new EntryBody { Create = terms }, members);

        /// <param name="members">Null if the roster stays as it is.</param>
        public SignedEntry Accept(string name, Actor sender, EntryBody body, string? members = null, string? banned = null)
        {
            var entry = Sign(sender, body);
            if (members is not null) roster = roster with { Members = members, Banned = banned };
            if (body.Change is not null) roster = roster with { Hash = [.. Hash256.Of(entry.Body.Span).Bytes] };
            steps.Add(roster with { Name = name, Entry = entry.ToByteArray() });
            return entry;
        }

        public void Refuse(string name, Actor sender, EntryBody body, string refusal) =>
            Replay(name, Sign(sender, body), refusal);

        public void Replay(string name, SignedEntry entry, string refusal) =>
            steps.Add(new StepVector(name, entry.ToByteArray(), Refusal: refusal));

        public HistoryVector Finish(string name) => new(name, steps);

        private SignedEntry Sign(Actor sender, EntryBody body)
        {
            if (body.Create is null) body.RosterHash = ByteString.CopyFrom(roster.Hash);
            return sender.Sign(sender.Address(body, circle, (ulong)steps.Count + 1));
        }
    }
}
