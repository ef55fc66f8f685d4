using System.Buffers.Binary;
using System.Security.Cryptography;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Discovery.Kademlia;

/// <summary>
/// A point in Kademlia's key space: the first 128 bits of a key's SHA-256, which order any real set of peers.
/// </summary>
internal readonly record struct KadKey(UInt128 Bits)
{
    public static KadKey Of(ReadOnlySpan<byte> key) => new(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(key)));

    public static KadKey Of(PeerId peer) => Of(peer.ToBytes());

    public UInt128 DistanceTo(KadKey other) => Bits ^ other.Bits;

    /// <summary>The number of leading bits that two keys share, which is the index of a bucket.</summary>
    public int CommonPrefix(KadKey other) => (int)UInt128.LeadingZeroCount(DistanceTo(other));
}
