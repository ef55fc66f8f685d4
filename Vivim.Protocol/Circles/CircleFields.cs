using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>The formats and limits of an entry's fields. Each method throws <see cref="MalformedException"/>.</summary>
public static class CircleFields
{
    /// <summary>The most persons in a circle, invited ones included, and in one grant.</summary>
    public const int MaxPersons = 256;

    /// <summary>The longest name of a circle, in UTF-16 characters.</summary>
    public const int MaxNameLength = 64;

    /// <summary>The longest description of a circle, in UTF-16 characters.</summary>
    public const int MaxDescriptionLength = 1_000;

    /// <summary>The size of a circle's salt, in bytes.</summary>
    public const int SaltSize = 16;

    /// <summary>The largest payload of a notice, in bytes. It holds the largest event.</summary>
    public const int MaxNoticeBytes = 256 << 10;

    /// <summary>The most circles that a successor names.</summary>
    public const int MaxPredecessors = 16;

    /// <summary>The most entries that one entry withdraws.</summary>
    public const int MaxWithdrawn = 64;

    /// <summary>The most entries in a page of a log.</summary>
    public const int PageEntries = 500;

    /// <summary>The most bytes of bodies and payloads in a page, unless it has only one entry.</summary>
    public const int PageBytes = 512 << 10;

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    /// <summary>Whether people join and leave such a circle.</summary>
    public static bool IsNamed(this CircleKind kind) =>
        kind is CircleKind.Public or CircleKind.Invite or CircleKind.Private;

    /// <summary>Whether only the creator writes to such a circle, under keys that grants hand out.</summary>
    public static bool IsAudience(this CircleKind kind) => kind is CircleKind.Friends or CircleKind.Archive;

    /// <summary>Whether such a circle has two persons, who never change.</summary>
    public static bool IsPair(this CircleKind kind) => kind is CircleKind.Direct or CircleKind.Notices;

    /// <summary>Whether a text is the id of a circle or of a message: 64 hexadecimal digits in lower case.</summary>
    public static bool IsId(string text) =>
        text.Length == 2 * Hash256.Size && !text.AsSpan().ContainsAnyExcept(HexDigits);

    /// <summary>Reads a did:vivim in its one spelling, since rosters compare texts.</summary>
    public static Did ParsePerson(string text) =>
        Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim && did.ToString() == text
            ? did
            : throw new MalformedException("a person must be named by a did:vivim");

    /// <summary>Reads a did:key.</summary>
    /// <param name="what">Names the field in the error.</param>
    public static PublicKey ParseKey(string text, string what) =>
        Did.TryParseKey(text, out var key) ? key : throw new MalformedException($"{what} must be a did:key");

    /// <summary>Decodes a protobuf message.</summary>
    public static T Parse<T>(MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            throw new MalformedException($"the bytes are no {typeof(T).Name}");
        }
    }

    /// <summary>Checks the terms of a circle.</summary>
    public static void Validate(CircleTerms terms, string creator)
    {
        ParseKey(terms.Home, "a circle's home");
        if (terms.Kind.IsPair())
        {
            ParsePerson(terms.Peer);
            Require(terms.Peer != creator, "a direct message needs another person than its sender");
        }
        else
        {
            Require(terms.Kind.IsNamed() || terms.Kind.IsAudience(), "the kind of circle is unknown");
            Require(terms.Peer.Length == 0, "only a direct circle has a peer");
        }

        if (!terms.Kind.IsNamed())
        {
            Require(terms is { Name: "", Description: "", Salt.IsEmpty: true }, "this kind of circle has no name");
            return;
        }

        ValidateName(terms.Name);
        Require(
            terms.Description.Length <= MaxDescriptionLength,
            $"a circle's description has at most {MaxDescriptionLength} characters");
        Require(terms.Salt.Length == SaltSize, $"a circle's salt has {SaltSize} bytes");
    }

    /// <summary>Checks the name of a circle.</summary>
    public static void ValidateName(string name) =>
        Require(IsName(name), $"a circle's name is one line of 1 to {MaxNameLength} characters");

    /// <summary>The sequence that an entry had at first, which orders and names its event.</summary>
    public static ulong FirstSequence(this LoggedEntry logged) =>
        logged.OriginalSequence > 0 ? logged.OriginalSequence : logged.Sequence;

    internal static bool IsName(string name) => name.Length is > 0 and <= MaxNameLength && !name.Any(char.IsControl);

    internal static void Validate(Succession succession)
    {
        Require(
            succession.Predecessors.Count is > 0 and <= MaxPredecessors && succession.Predecessors.All(IsId),
            $"a successor names 1 to {MaxPredecessors} circles");
        ValidatePersons([.. succession.Members.Select(member => member.Person)]);
        Require(
            succession.Members.All(member => member.Role is >= CircleRole.Invited and <= CircleRole.Owner),
            "a successor names an unknown role");
        if (succession.Banned.Count > 0) ValidatePersons(succession.Banned);
    }

    internal static void Validate(EntryBody body)
    {
        Require(IsId(body.Circle), "a circle's id has 64 hexadecimal digits");
        Require(body.Installation.Length == PublicKey.Size, $"an installation has {PublicKey.Size} bytes");
        Require(body.Counter is > 0 and <= long.MaxValue, "an entry's counter begins at 1");
        Require(body.PayloadHash.Length is 0 or Hash256.Size, $"a payload's hash has {Hash256.Size} bytes");
        Require(body.ExpiresMs >= 0, "an entry's expiry is negative");
        Require(body.Withdraws.Count <= MaxWithdrawn, $"an entry withdraws at most {MaxWithdrawn} others");
        switch (body.ContentCase)
        {
            case EntryBody.ContentOneofCase.Create:
                Validate(body.Create, body.Sender);
                break;
            case EntryBody.ContentOneofCase.Change:
                Validate(body.Change);
                break;
            case EntryBody.ContentOneofCase.Packet:
                Require(!body.Packet.IsRestart || body.Packet.Commit.IsEmpty, "a restart has no commit");
                return;
            case EntryBody.ContentOneofCase.Grant:
                ValidatePersons(body.Grant.Persons);
                Require(body.Grant.ChainKeys.All(key => key.Length == PublicKey.Size), "a grant names a malformed key");
                return;
            case EntryBody.ContentOneofCase.Notice:
                Require(body.CalculateSize() <= 1 << 10, "a notice's body has at most 1 KiB");
                return;
            default:
                throw new MalformedException("the entry has no content that this version knows");
        }

        // Nodes keep these entries for ever.
        Require(body.PayloadHash.IsEmpty, "a change of the roster has no payload");
        Require(body.CalculateSize() <= 32 << 10, "a change of the roster has at most 32 KiB");
    }

    private static void Validate(RosterChange change)
    {
        switch (change.Action)
        {
            case RosterAction.Join or RosterAction.Leave:
                Require(change.Persons.Count == 0, "people join and leave by themselves");
                break;
            case RosterAction.Invite or RosterAction.Remove:
                ValidatePersons(change.Persons);
                break;
            case RosterAction.Release:
                ValidatePersons(change.Persons);
                Require(change.Persons.Count == 1, "a circle has one owner to release");
                break;
            case RosterAction.SetRole:
                ValidatePersons(change.Persons);
                Require(change.Persons.Count == 1, "a role is given to one person");
                Require(change.Role is >= CircleRole.Member and <= CircleRole.Owner, "a role is member, admin or owner");
                break;
            default:
                throw new MalformedException("the change of the roster is unknown");
        }
    }

    private static void ValidatePersons(RepeatedField<string> persons)
    {
        Require(persons.Count is > 0 and <= MaxPersons, $"name 1 to {MaxPersons} persons");
        Require(persons.Select(ParsePerson).Distinct().Count() == persons.Count, "a person is named twice");
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition) throw new MalformedException(problem);
    }
}
