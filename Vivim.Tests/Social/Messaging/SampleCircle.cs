using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Signs the entries of one circle, and follows its roster.</summary>
internal sealed class SampleCircle
{
    public const string ChainId = "chain";

    public static readonly Person Alice = new("alice");
    public static readonly Person Bob = new("bob");
    public static readonly Person Carol = new("carol");
    public static readonly string Home = $"{new Person("home").KeyDid}";

    private readonly string id;
    private ulong counter;

    public SampleCircle(CircleKind kind)
    {
        var terms = new CircleTerms { Kind = kind, Home = Home, Peer = kind == CircleKind.Direct ? $"{Bob.Did}" : "" };
        if (kind.IsNamed()) terms.MergeFrom(new CircleTerms { Name = "circle", Salt = ByteString.CopyFrom(new byte[16]) });
        id = CircleId.Derive(terms, $"{Alice.Did}");
        Creation = Sign(Alice, new EntryBody { Create = terms });
        Roster = RosterCore.Apply(null, Creation);
    }

    public CircleEntry Creation { get; }

    public Roster Roster { get; private set; }

    public CircleEntry Sign(Person sender, EntryBody body, EntryPayload? payload = null)
    {
        body.Circle = id;
        body.Sender = $"{sender.Did}";
        body.Installation = ByteString.CopyFrom(sender.Key.PublicKey.Bytes);
        body.Counter = ++counter;
        body.RosterHash = Roster?.Hash ?? ByteString.Empty;
        return CircleEntry.Verify(CircleEntry.Sign(body, payload, sender.Key, ChainId), ChainId);
    }

    public CircleEntry Change(Person sender, RosterAction action, Person? person = null, CircleRole role = default) =>
        Change(sender, new RosterChange { Action = action, Persons = { person is null ? [] : [$"{person.Did}"] }, Role = role });

    public CircleEntry Change(Person sender, RosterChange change)
    {
        var entry = Sign(sender, new EntryBody { Change = change });
        Roster = RosterCore.Apply(Roster, entry);
        return entry;
    }

    public void Admit(params Person[] persons)
    {
        foreach (var person in persons)
        {
            Change(Alice, RosterAction.Invite, person);
            Change(person, RosterAction.Join);
        }
    }

    public CircleRole RoleOf(Person person) => Roster.RoleOf($"{person.Did}");
}
