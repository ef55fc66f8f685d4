using System.Numerics;
using Vivim.Protocol.Encoding;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>Reads SCTP packets (RFC 9260, section 3). <see cref="PacketWriter"/> writes them.</summary>
internal static class SctpCodec
{
    public const int HeaderBytes = 12;
    public const int ChecksumOffset = 8;

    /// <summary>Chunks and their parameters both begin with two bytes of type and two of length.</summary>
    public const int ItemHeaderBytes = 4;

    public const int DataFieldBytes = 12;
    public const int InitFieldBytes = 16;
    public const int SackFieldBytes = 12;
    public const int ResetFieldBytes = 12;
    public const ushort CookieParameter = 7;
    public const ushort ResetRequestParameter = 13;
    public const ushort ResetResponseParameter = 16;

    /// <exception cref="MalformedException">The bytes are no packet, or their checksum is wrong.</exception>
    public static SctpPacket Decode(ReadOnlySpan<byte> bytes)
    {
        Require(bytes, HeaderBytes, "packet");
        if (ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != ComputeChecksum(bytes))
        {
            throw new MalformedException("an SCTP packet has a wrong checksum");
        }

        var chunks = new List<Chunk>();
        for (var rest = bytes[HeaderBytes..]; !rest.IsEmpty;)
        {
            var value = ReadItem(ref rest, out var head);
            var type = (ChunkType)(head >> 8);
            // The highest bit of an unknown type says whether to read on.
            if (!Enum.IsDefined(type) && head < 0x8000) break;
            if (type == ChunkType.Reconfig) DecodeReconfig(value, chunks);
            else chunks.Add(DecodeChunk(type, (byte)head, value));
        }

        return new SctpPacket(
            ReadUInt16BigEndian(bytes), ReadUInt16BigEndian(bytes[2..]), ReadUInt32BigEndian(bytes[4..]), chunks);
    }

    /// <summary>CRC32c of a packet, as if its own field were zero.</summary>
    public static uint ComputeChecksum(ReadOnlySpan<byte> packet)
    {
        var crc = BitOperations.Crc32C(uint.MaxValue, ReadUInt64LittleEndian(packet));
        crc = BitOperations.Crc32C(crc, 0u);
        var rest = packet[HeaderBytes..];
        for (; rest.Length >= sizeof(ulong); rest = rest[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, ReadUInt64LittleEndian(rest));
        }

        foreach (var last in rest) crc = BitOperations.Crc32C(crc, last);
        return ~crc;
    }

    public static int Pad(int length) => (length + 3) & ~3;

    private static Chunk DecodeChunk(ChunkType type, byte flags, ReadOnlySpan<byte> value) => type switch
    {
        ChunkType.Data => DecodeData((DataFlags)flags, value),
        ChunkType.Init => new InitChunk(DecodeInit(value)),
        ChunkType.InitAck => new InitAckChunk(DecodeInit(value), FindCookie(value[InitFieldBytes..])),
        ChunkType.Sack => DecodeSack(value),
        _ => new OpaqueChunk(type, value.ToArray(), flags),
    };

    private static DataChunk DecodeData(DataFlags flags, ReadOnlySpan<byte> value)
    {
        Require(value, DataFieldBytes + 1, "DATA chunk");
        return new DataChunk(
            Tsn: ReadUInt32BigEndian(value),
            Stream: ReadUInt16BigEndian(value[4..]),
            Sequence: ReadUInt16BigEndian(value[6..]),
            Protocol: ReadUInt32BigEndian(value[8..]),
            flags,
            value[DataFieldBytes..].ToArray());
    }

    private static InitParameters DecodeInit(ReadOnlySpan<byte> value)
    {
        Require(value, InitFieldBytes, "INIT chunk");
        var parameters = new InitParameters(
            Tag: ReadUInt32BigEndian(value),
            Window: ReadUInt32BigEndian(value[4..]),
            OutboundStreams: ReadUInt16BigEndian(value[8..]),
            InboundStreams: ReadUInt16BigEndian(value[10..]),
            Tsn: ReadUInt32BigEndian(value[12..]));
        return parameters is { Tag: 0 } or { OutboundStreams: 0 } or { InboundStreams: 0 }
            ? throw new MalformedException("an INIT chunk has no tag or no streams")
            : parameters;
    }

    private static byte[] FindCookie(ReadOnlySpan<byte> parameters)
    {
        while (!parameters.IsEmpty)
        {
            var value = ReadItem(ref parameters, out var type);
            if (type == CookieParameter) return value.ToArray();
        }

        throw new MalformedException("an INIT ACK chunk has no cookie");
    }

    private static SackChunk DecodeSack(ReadOnlySpan<byte> value)
    {
        Require(value, SackFieldBytes, "SACK chunk");
        var count = ReadUInt16BigEndian(value[8..]);
        Require(value, SackFieldBytes + (4 * count), "SACK chunk");
        var gaps = new GapBlock[count];
        for (var i = 0; i < count; i++)
        {
            var block = value[(SackFieldBytes + (4 * i))..];
            gaps[i] = new GapBlock(ReadUInt16BigEndian(block), ReadUInt16BigEndian(block[2..]));
        }

        return new SackChunk(ReadUInt32BigEndian(value), ReadUInt32BigEndian(value[4..]), gaps);
    }

    /// <summary>Data channels only reset outgoing streams, so the other requests are left out.</summary>
    private static void DecodeReconfig(ReadOnlySpan<byte> parameters, List<Chunk> chunks)
    {
        while (!parameters.IsEmpty)
        {
            var value = ReadItem(ref parameters, out var type);
            if (type == ResetRequestParameter) chunks.Add(DecodeResetRequest(value));
            if (type != ResetResponseParameter) continue;
            Require(value, 2 * sizeof(uint), "reset response");
            chunks.Add(new ResetResponse(ReadUInt32BigEndian(value), (ResetResult)ReadUInt32BigEndian(value[4..])));
        }
    }

    private static ResetRequest DecodeResetRequest(ReadOnlySpan<byte> value)
    {
        Require(value, ResetFieldBytes, "reset request");
        var streams = new ushort[(value.Length - ResetFieldBytes) / 2];
        for (var i = 0; i < streams.Length; i++) streams[i] = ReadUInt16BigEndian(value[(ResetFieldBytes + (2 * i))..]);
        return new ResetRequest(
            ReadUInt32BigEndian(value), ReadUInt32BigEndian(value[4..]), ReadUInt32BigEndian(value[8..]), streams);
    }

    /// <summary>Takes the first chunk or parameter off some bytes, and returns its value.</summary>
    private static ReadOnlySpan<byte> ReadItem(scoped ref ReadOnlySpan<byte> rest, out ushort head)
    {
        Require(rest, ItemHeaderBytes, "chunk");
        head = ReadUInt16BigEndian(rest);
        var length = ReadUInt16BigEndian(rest[2..]);
        if (length < ItemHeaderBytes || length > rest.Length)
        {
            throw new MalformedException($"an SCTP chunk claims {length} of {rest.Length} bytes");
        }

        var value = rest[ItemHeaderBytes..length];
        rest = rest[Math.Min(Pad(length), rest.Length)..];
        return value;
    }

    private static void Require(ReadOnlySpan<byte> bytes, int length, string what)
    {
        if (bytes.Length < length) throw new MalformedException($"an SCTP {what} is cut short");
    }
}
