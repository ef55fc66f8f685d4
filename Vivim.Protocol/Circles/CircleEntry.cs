using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Circles;

/// <summary>
/// A well-formed entry of a circle's log whose signature verifies (docs/spec/messages.md).
/// The caller must still check on the chain that <see cref="Key"/> is the sender's.
/// </summary>
public sealed class CircleEntry
{
    /// <summary>The largest entry, in bytes. It holds the welcome of 1,000 leaves.</summary>
    public const int MaxBytes = 1_500_000;

    private CircleEntry(SignedEntry signed, EntryBody body)
    {
        Message = signed;
        Body = body;
        Id = Hash256.Of(signed.Body.Span);
        Sender = CircleFields.ParsePerson(body.Sender);
        Key = CircleFields.ParseKey(body.Key, "an entry's key");
    }

    /// <summary>The entry as it travels.</summary>
    public SignedEntry Message { get; }

    /// <summary>What the sender has signed. Do not change it.</summary>
    public EntryBody Body { get; }

    /// <summary>SHA-256 of the body.</summary>
    public Hash256 Id { get; }

    /// <summary>The did:vivim of the sender.</summary>
    public Did Sender { get; }

    /// <summary>The key that has signed.</summary>
    public PublicKey Key { get; }

    /// <summary>Names the installation together with its key, so that nobody can use up another's counter.</summary>
    public string Source => Hash256.Of([.. Key.Bytes, .. Body.Installation.Span]).ToString()[..32];

    /// <summary>Whether the entry creates the circle or changes its members.</summary>
    public bool ChangesRoster => Body.Create is not null || Body.Change is not null;

    /// <summary>Whether the entry begins an epoch.</summary>
    public bool BeginsEpoch => Body.Packet is { IsRestart: true } or { Commit.IsEmpty: false };

    /// <summary>Whether the sender has signed a payload that is not here.</summary>
    public bool LacksPayload => Message.Payload.IsEmpty && !Body.PayloadHash.IsEmpty;

    /// <summary>Signs a body, after setting its key and the hash of its payload.</summary>
    public static SignedEntry Sign(EntryBody body, EntryPayload? payload, SigningKey key, string chainId)
    {
        var payloadBytes = payload?.ToByteString() ?? ByteString.Empty;
        body.Key = Did.OfKey(key.PublicKey).ToString();
        body.PayloadHash = payloadBytes.IsEmpty ? ByteString.Empty : Hash(payloadBytes);
        var bytes = body.ToByteString();
        var signature = key.Sign(SigningDomain.CircleEntry.Frame(chainId, bytes.Span));
        return new SignedEntry
        {
            Body = bytes,
            Signature = ByteString.CopyFrom(signature.Bytes),
            Payload = payloadBytes,
        };
    }

    /// <summary>Decodes an entry, and verifies its signature and its payload's hash.</summary>
    /// <exception cref="MalformedException">The message says what is wrong.</exception>
    public static CircleEntry Verify(SignedEntry? signed, string chainId)
    {
        var entry = Decode(signed);
        var frame = SigningDomain.CircleEntry.Frame(chainId, entry.Message.Body.Span);
        var signature = entry.Message.Signature;
        if (signature.Length != Signature.Size || !entry.Key.Verifies(frame, new Signature(signature.Span)))
        {
            throw new MalformedException("the entry's signature does not verify");
        }

        var payload = entry.Message.Payload;
        return payload.IsEmpty || Hash(payload) == entry.Body.PayloadHash
            ? entry
            : throw new MalformedException("the entry's payload is not the signed one");
    }

    /// <summary>Decodes an entry that this cluster or this device has verified before.</summary>
    /// <exception cref="MalformedException">The message says what is wrong.</exception>
    public static CircleEntry Decode(SignedEntry? signed)
    {
        if (signed is null) throw new MalformedException("the entry is missing");
        if (signed.CalculateSize() > MaxBytes) throw new MalformedException($"an entry has at most {MaxBytes} bytes");
        var body = CircleFields.Parse(EntryBody.Parser, signed.Body.Span);
        CircleFields.Validate(body);
        if (body.Notice is not null && signed.Payload.Length > CircleFields.MaxNoticeBytes)
        {
            throw new MalformedException($"a notice has at most {CircleFields.MaxNoticeBytes} bytes");
        }

        return new CircleEntry(signed, body);
    }

    private static ByteString Hash(ByteString bytes) => ByteString.CopyFrom(Hash256.Of(bytes.Span).Bytes);
}
