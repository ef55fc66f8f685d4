using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Transport.Keys;

/// <summary>Signed envelopes (libp2p/specs, RFC 0002).</summary>
internal static class Envelopes
{
    public static byte[] Seal(
        SigningKey key, ReadOnlySpan<byte> domain, ReadOnlySpan<byte> payloadType, ByteString payload) =>
        new V1.SignedEnvelope
        {
            PublicKey = PeerKey.Of(key.PublicKey).Bytes,
            PayloadType = ByteString.CopyFrom(payloadType),
            Payload = payload,
            Signature = ByteString.CopyFrom(key.Sign(GetSignedBytes(domain, payloadType, payload)).Bytes),
        }.ToByteArray();

    public static byte[] GetSignedBytes(ReadOnlySpan<byte> domain, ReadOnlySpan<byte> payloadType, ByteString payload) =>
        [.. Varint.Prefixed(domain), .. Varint.Prefixed(payloadType), .. Varint.Prefixed(payload.Span)];
}
