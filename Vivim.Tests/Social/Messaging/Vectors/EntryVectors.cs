using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.Vectors.Bodies;
using static Vivim.Tests.Social.Messaging.Vectors.Cast;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>The ids of circles, and the entries that a reader accepts or refuses without a roster.</summary>
internal static class EntryVectors
{
    private static readonly string Circle = DeriveId("circle");
    private static readonly ByteString Payload = new EntryPayload { PrivateMessage = Zeros(8) }.ToByteString();

    public static List<CircleIdVector> MakeCircleIds()
    {
        var kinds = Enum.GetValues<CircleKind>().Where(kind => kind != CircleKind.Unspecified);
        return
        [
            .. kinds.Select(kind => Id($"a circle of the kind {kind}", CreateTerms(kind), Alice)),
            Id("the direct circle, by its peer", CreateTerms(CircleKind.Direct, one => one.Peer = Alice.Did), Bob),
            Id("another creator", CreateTerms(CircleKind.Public), Bob),
            Id("another home", CreateTerms(CircleKind.Public, one => one.Home = Dave.KeyDid), Alice),
            Id("a description", CreateTerms(CircleKind.Public, one => one.Description = "On Mondays"), Alice),
            Id("a name outside ASCII", CreateTerms(CircleKind.Public, one => one.Name = "Échecs ♞ 🙂"), Alice),
        ];

        static CircleIdVector Id(string name, CircleTerms terms, Actor creator) =>
            new(name, terms.ToByteArray(), creator.Did, CircleId.Derive(terms, creator.Did));
    }

    public static List<EntryVector> MakeEntries() =>
        [.. MakeSignatures(), .. MakeBodies(), .. MakeCreations(), .. MakeNotices()];

    private static List<EntryVector> MakeSignatures()
    {
        var body = Alice.Address(Packet(), Circle);
        body.PayloadHash = ByteString.CopyFrom(Hash256.Of(Payload.Span).Bytes);
        var signed = new SignedEntry(Alice.Sign(body)) { Payload = Payload };
        var bare = Alice.Sign(Alice.Address(Packet(), Circle));
        const string Forged = "signature does not verify";
        const string Altered = "payload is not the signed one";
        return
        [
            Case("a packet with its payload", signed),
            Case("a packet whose payload a node has dropped", new(signed) { Payload = ByteString.Empty }),
            Case("an altered payload", new(signed) { Payload = FlipLastBit(Payload) }, Altered),
            Case("a payload that was not signed", new(bare) { Payload = Payload }, Altered),
            Case("an altered signature", new(signed) { Signature = FlipLastBit(signed.Signature) }, Forged),
            Case("a short signature", new(signed) { Signature = ByteString.CopyFrom(signed.Signature.Span[1..]) }, Forged),
            Case("a signature by another key than the body names", Bob.Sign(body), Forged),
            Case("a replay from another chain", Alice.Sign(body, OtherChainId), Forged),
            Case("a replay in another circle", Rewrite(new(body) { Circle = DeriveId("other") }), Forged),
            Case("a replay with a higher counter", Rewrite(new(body) { Counter = 2 }), Forged),
            Case("a replay in another sender's name", Rewrite(new(body) { Sender = Bob.Did }), Forged),
            Case("a body that is no protobuf", new(signed) { Body = ByteString.CopyFrom(0xff) }, "no EntryBody"),
        ];

        SignedEntry Rewrite(EntryBody other) => new(signed) { Body = other.ToByteString() };
    }

    private static List<EntryVector> MakeBodies() =>
    [
        Body("the highest counter", Packet(), null, one => one.Counter = long.MaxValue),
        Body("a counter above 63 bits", Packet(), "counter", one => one.Counter = 1UL << 63),
        Body("the counter 0", Packet(), "counter", one => one.Counter = 0),
        Body("a circle's id in upper case", Packet(), "hexadecimal", one => one.Circle = Circle.ToUpperInvariant()),
        Body("a did:key as the sender", Packet(), "did:vivim", one => one.Sender = Alice.KeyDid),
        Body("a did:vivim as the key", Packet(), "did:key", one => one.Key = Alice.Did),
        Body("a short installation", Packet(), "installation", one => one.Installation = Zeros(31)),
        Body("a short hash of the payload", Packet(), "payload's hash", one => one.PayloadHash = Zeros(31)),
        Body("a negative expiry", Packet(), "expiry", one => one.ExpiresMs = -1),
        Body("no content", new EntryBody(), "no content"),
        Body("a commit", Commit()),
        Body("a restart", Restart()),
        Body("a restart with a commit", Commit(), "restart has no commit", one => one.Packet.IsRestart = true),
        Body("a grant", Grant(Alice, Bob), null, one => one.Grant.ChainKeys.Add(Zeros(32))),
        Body("a grant to nobody", Grant(), "name 1 to 256"),
        Body("a grant with a short key", Grant(Alice), "malformed key", one => one.Grant.ChainKeys.Add(Zeros(31))),
        Body("an invitation of nobody", Invite(), "name 1 to 256"),
        Body("an invitation that repeats a person", Invite(Bob, Bob), "named twice"),
        Body("an invitation of a key", Invite(), "did:vivim", one => one.Change.Persons.Add(Bob.KeyDid)),
        Body("an invitation with a payload's hash", Invite(Bob), "has no payload", one => one.PayloadHash = Zeros(32)),
        Body("a change of over 32 KiB", Invite(Bob), "32 KiB", one => one.RosterHash = Zeros(32 << 10)),
        Body("a joining for another person", Change(RosterAction.Join, Bob), "by themselves"),
        Body("a role for two persons", SetRole(CircleRole.Admin, Bob, Carol), "one person"),
        Body("the role of an invited person", SetRole(CircleRole.Invited, Bob), "member, admin or owner"),
        Body("an unknown change", Change((RosterAction)99, Bob), "unknown"),
    ];

    private static List<EntryVector> MakeCreations() =>
    [
        Creation("the longest name", CircleKind.Public, null, one => one.Name = new string('é', 62) + "🙂"),
        Creation("a name of 65 UTF-16 units", CircleKind.Public, "name", one => one.Name = new string('a', 63) + "🙂"),
        Creation("an empty name", CircleKind.Public, "name", one => one.Name = ""),
        Creation("a name with a control character", CircleKind.Public, "name", one => one.Name = "a\u0085b"),
        Creation("the longest description", CircleKind.Invite, null, one => one.Description = new string('a', 1_000)),
        Creation("a longer description", CircleKind.Invite, "description", one => one.Description = new string('a', 1_001)),
        Creation("a short salt", CircleKind.Private, "salt", one => one.Salt = Zeros(15)),
        Creation("a named circle with a peer", CircleKind.Private, "has a peer", one => one.Peer = Bob.Did),
        Creation("a direct circle with oneself", CircleKind.Direct, "another person", one => one.Peer = Alice.Did),
        Creation("a direct circle with a name", CircleKind.Direct, "has no name", one => one.Name = "Chess"),
        Creation("an archive with a salt", CircleKind.Archive, "has no name", one => one.Salt = Zeros(16)),
        Creation("a person as the home", CircleKind.Friends, "home", one => one.Home = Bob.Did),
        Creation("an unknown kind", CircleKind.Friends, "unknown", one => one.Kind = (CircleKind)99),
    ];

    private static List<EntryVector> MakeNotices()
    {
        return
        [
            Creation("a circle of notices", CircleKind.Notices, null, _ => { }),
            Creation("notices without a peer", CircleKind.Notices, "did:vivim", one => one.Peer = ""),
            Creation("notices to oneself", CircleKind.Notices, "another person", one => one.Peer = Alice.Did),
            Creation("notices with a name", CircleKind.Notices, "has no name", one => one.Name = "Chess"),
            Body("a notice that replaces another", Notice(replaces: 1)),
            Body("a notice's body of over 1 KiB", Notice(), "1 KiB", one => one.RosterHash = Zeros(1 << 10)),
            Case("the largest notice", SignNotice(256 << 10)),
            Case("a larger notice", SignNotice((256 << 10) + 1), "a notice has at most"),
        ];

        static SignedEntry SignNotice(int payloadBytes)
        {
            var payload = Zeros(payloadBytes);
            var body = Alice.Address(Notice(), Circle);
            body.PayloadHash = ByteString.CopyFrom(Hash256.Of(payload.Span).Bytes);
            return new SignedEntry(Alice.Sign(body)) { Payload = payload };
        }
    }

    private static EntryVector Creation(string name, CircleKind kind, string? error, Action<CircleTerms> change) =>
        Body(name, new EntryBody { Create = CreateTerms(kind, change) }, error);

    private static EntryVector Body(string name, EntryBody body, string? error = null, Action<EntryBody>? change = null)
    {
        Alice.Address(body, Circle);
        change?.Invoke(body);
        return Case(name, Alice.Sign(body), error);
    }

    private static EntryVector Case(string name, SignedEntry entry, string? error = null) =>
        new(name, entry.ToByteArray(), error is null ? $"{Hash256.Of(entry.Body.Span)}" : null, error);
}
