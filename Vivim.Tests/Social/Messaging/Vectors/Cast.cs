using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>A person of the vectors. All their keys derive from the name, so every run makes the same bytes.</summary>
internal sealed record Actor(string Name)
{
    private readonly Person person = new(Name);

    public byte[] Seed => Cast.Derive(Name);

    public SigningKey Key => person.Key;

    public string KeyDid => $"{person.KeyDid}";

    public string Did => $"{person.Did}";

    public Hash256 Identifier => person.Did.Identifier;

    public byte[] Installation => [.. Person.KeyOf($"{Name}'s installation").PublicKey.Bytes];

    /// <summary>Fills in who has written a body.</summary>
    public EntryBody Address(EntryBody body, string circle, ulong counter = 1)
    {
        body.Circle = circle;
        body.Sender = Did;
        body.Key = KeyDid;
        body.Installation = ByteString.CopyFrom(Installation);
        body.Counter = counter;
        return body;
    }

    /// <summary>Signs a body as it is, however malformed.</summary>
    public SignedEntry Sign(EntryBody body, string chainId = Cast.ChainId)
    {
        var bytes = body.ToByteString();
        var signature = Key.Sign(SigningDomain.CircleEntry.Frame(chainId, bytes.Span));
        return new SignedEntry { Body = bytes, Signature = ByteString.CopyFrom(signature.Bytes) };
    }
}

/// <summary>What the vectors have in common.</summary>
internal static class Cast
{
    public const string ChainId = "vivim-test";
    public const string OtherChainId = "vivim-other";

    public static readonly Actor Alice = new("alice");
    public static readonly Actor Bob = new("bob");
    public static readonly Actor Carol = new("carol");
    public static readonly Actor Dave = new("dave");
    public static readonly Actor[] All = [Alice, Bob, Carol, Dave];

    public static byte[] Derive(string name) => SHA256.HashData(Encoding.UTF8.GetBytes(name));

    public static string DeriveId(string name) => Convert.ToHexStringLower(Derive(name));

    public static ByteString Zeros(int count) => ByteString.CopyFrom(new byte[count]);

    /// <summary>The terms of Alice's circle of a kind.</summary>
    public static CircleTerms CreateTerms(CircleKind kind, Action<CircleTerms>? change = null)
    {
        var terms = new CircleTerms { Kind = kind, Home = new Actor("home").KeyDid };
        if (kind.IsNamed())
        {
            terms.Name = "Chess";
            terms.Salt = ByteString.CopyFrom(Derive("salt"), 0, CircleFields.SaltSize);
        }
        else if (!kind.IsAudience())
        {
            terms.Peer = Bob.Did;
        }

        change?.Invoke(terms);
        return terms;
    }

    public static ByteString FlipLastBit(ByteString bytes) =>
        ByteString.CopyFrom([.. bytes.Span[..^1], (byte)(bytes[^1] ^ 1)]);
}

/// <summary>The contents of entries.</summary>
internal static class Bodies
{
    public static EntryBody Change(RosterAction action, params Actor[] persons) =>
        new() { Change = new RosterChange { Action = action, Persons = { persons.Select(one => one.Did) } } };

    public static EntryBody Invite(params Actor[] persons) => Change(RosterAction.Invite, persons);

    public static EntryBody Remove(params Actor[] persons) => Change(RosterAction.Remove, persons);

    public static EntryBody Join() => Change(RosterAction.Join);

    public static EntryBody Leave() => Change(RosterAction.Leave);

    public static EntryBody SetRole(CircleRole role, params Actor[] persons)
    {
        var body = Change(RosterAction.SetRole, persons);
        body.Change.Role = role;
        return body;
    }

    public static EntryBody Packet(Actor? recipient = null) =>
        new() { Packet = new CirclePacket { Recipient = recipient?.Did ?? "" } };

    public static EntryBody Commit() => new() { Packet = new CirclePacket { Commit = Cast.Zeros(4) } };

    public static EntryBody Restart() => new() { Packet = new CirclePacket { IsRestart = true } };

    public static EntryBody Notice(ulong replaces = 0) => new() { Notice = new NoticeHeader { Replaces = replaces } };

    public static EntryBody Grant(params Actor[] persons) =>
        new() { Grant = new KeyGrant { Persons = { persons.Select(one => one.Did) } } };
}
