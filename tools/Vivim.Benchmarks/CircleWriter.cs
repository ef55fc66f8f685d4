using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>Who signs entries, and for which chain and home.</summary>
internal sealed record Author(SigningKey Key, Did Person, string ChainId, string Home);

/// <summary>Signs a circle's entries. Random bytes stand for the ciphertext of a text of 200 bytes.</summary>
internal sealed class CircleWriter
{
    private readonly Author author;
    private readonly CircleTerms terms;
    private ulong counter;

    public CircleWriter(Author author)
    {
        this.author = author;
        terms = new CircleTerms
        {
            Kind = CircleKind.Private,
            Home = author.Home,
            Name = "circle",
            Salt = Draw(CircleFields.SaltSize),
        };
        Id = CircleId.Derive(terms, $"{author.Person}");
    }

    public string Id { get; }

    public SignedEntry SignCreation() => Sign(new EntryBody { Create = terms }, payload: null);

    public SignedEntry SignMessage() => Sign(
        new EntryBody { Packet = new CirclePacket(), RosterHash = ByteString.CopyFrom(Convert.FromHexString(Id)) },
        new EntryPayload { PrivateMessage = Draw(500) });

    private static ByteString Draw(int size) => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(size));

    private SignedEntry Sign(EntryBody body, EntryPayload? payload)
    {
        body.Circle = Id;
        body.Sender = $"{author.Person}";
        body.Installation = ByteString.CopyFrom(author.Key.PublicKey.Bytes);
        body.Counter = ++counter;
        return CircleEntry.Sign(body, payload, author.Key, author.ChainId);
    }
}
