using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Keys;

/// <summary>A peer's addresses, signed by that peer, so that others can pass them on (libp2p/specs, RFC 0002 and RFC 0003).</summary>
/// <param name="Sequence">A record replaces those with lower numbers.</param>
public sealed record PeerRecord(PeerId Peer, ulong Sequence, IReadOnlyList<Multiaddr> Addresses)
{
    /// <summary>Further addresses of a peer are ignored.</summary>
    public const int MaxAddresses = 32;

    /// <summary>A node passes on no larger envelope, so that a padded one cannot make its messages too large.</summary>
    internal const int MaxSharedBytes = 8 << 10;

    /// <summary>An address that cannot be read costs an exception, and one message could hold thousands of them.</summary>
    private const int MaxTried = 4 * MaxAddresses;

    private static ReadOnlySpan<byte> Domain => "libp2p-peer-record"u8;

    private static ReadOnlySpan<byte> PayloadType => [0x03, 0x01];

    /// <summary>Makes the signed envelope of a key's own record.</summary>
    public static byte[] Seal(SigningKey key, ulong sequence, IEnumerable<Multiaddr> addresses)
    {
        var payload = new V1.PeerRecord
        {
            PeerId = ByteString.CopyFrom(PeerId.Of(key.PublicKey).ToBytes()),
            Seq = sequence,
            Addresses = { addresses.Select(one => new V1.PeerRecord.Types.AddressInfo { Multiaddr = ByteString.CopyFrom(one.ToBytes()) }) },
        }.ToByteString();
        return Envelopes.Seal(key, Domain, PayloadType, payload);
    }

    /// <summary>Verifies and reads an envelope.</summary>
    /// <exception cref="MalformedException">The envelope holds no peer record, or the peer that it names has not signed it.</exception>
    public static PeerRecord Open(ReadOnlySpan<byte> bytes)
    {
        var envelope = V1.SignedEnvelope.Parser.Read(bytes);
        if (!envelope.PayloadType.Span.SequenceEqual(PayloadType)) throw new MalformedException("the envelope holds no peer record");
        var (key, record) = (PeerKey.FromBytes(envelope.PublicKey.Span), V1.PeerRecord.Parser.Read(envelope.Payload.Span));
        return PeerId.FromBytes(record.PeerId.Span) == key.Id && key.Verifies(Signed(envelope.Payload), envelope.Signature.Span)
            ? new PeerRecord(key.Id, record.Seq, KnownAddresses(record.Addresses.Select(address => address.Multiaddr)))
            : throw new MalformedException("a peer record is not signed by its peer");
    }

    /// <summary>Whether an envelope has the payload type of a peer record. It verifies nothing.</summary>
    /// <exception cref="MalformedException">The bytes are no envelope.</exception>
    internal static bool IsIn(ReadOnlySpan<byte> envelope) =>
        V1.SignedEnvelope.Parser.Read(envelope).PayloadType.Span.SequenceEqual(PayloadType);

    /// <summary>Skips the addresses of transports that this program does not know.</summary>
    internal static List<Multiaddr> KnownAddresses(IEnumerable<ByteString> addresses) =>
    [
        .. addresses.Take(MaxTried).Select(bytes => Multiaddr.TryFromBytes(bytes.Span, out var one) ? one : null)
            .OfType<Multiaddr>().Take(MaxAddresses),
    ];

    private static byte[] Signed(ByteString payload) => Envelopes.GetSignedBytes(Domain, PayloadType, payload);
}
