using Google.Protobuf;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Content;

/// <summary>Writes the framing of a CAR file of version 1: a header, then blocks (ipld.io/specs/transport/car/carv1).</summary>
public static class Car
{
    /// <summary>The header. It is the DAG-CBOR map <c>{"roots": [root], "version": 1}</c>, after its length.</summary>
    public static byte[] Header(ReadOnlySpan<byte> root)
    {
        const byte map = 0xA0, text = 0x60, array = 0x80, bytes = 0x40, longBytes = 0x58, longestShort = 23;
        byte[] cidTag = [0xD8, 42];
        // A link is a byte string of a zero and the CID.
        var length = (byte)(root.Length + 1);
        byte[] link = [.. cidTag, .. length > longestShort ? (byte[])[longBytes, length] : [(byte)(bytes | length)], 0, .. root];
        byte[] header = [map | 2, text | 5, .. "roots"u8, array | 1, .. link, text | 7, .. "version"u8, 1];
        return [.. Varint.Of(header.Length), .. header];
    }

    /// <summary>What precedes a block's bytes.</summary>
    public static byte[] BlockPrefix(Cid cid, int blockBytes) => [.. Varint.Of(Cid.Size + blockBytes), .. cid.ToBytes()];
}
