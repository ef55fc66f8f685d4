using static System.Buffers.Binary.BinaryPrimitives;
using static Vivim.Transport.WebRtc.Sctp.SctpCodec;

namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>Bundles chunks into packets.</summary>
/// <param name="send">Takes each packet. The bytes are valid only during the call.</param>
internal sealed class PacketWriter(ushort sourcePort, ushort destinationPort, Action<ReadOnlySpan<byte>> send)
{
    /// <summary>Leaves room for the headers of DTLS, TURN, UDP and IPv6 within 1,280 bytes.</summary>
    public const int MaxPacketBytes = 1_140;

    /// <summary>The longest value of a chunk.</summary>
    public const int MaxValueBytes = MaxPacketBytes - HeaderBytes - ItemHeaderBytes;

    /// <summary>The longest payload of a DATA chunk.</summary>
    public const int MaxPayloadBytes = MaxValueBytes - DataFieldBytes;

    private const ushort SupportedExtensionsParameter = 0x8008;

    private readonly byte[] packet = new byte[MaxPacketBytes];
    private int length = HeaderBytes;

    /// <summary>The verification tag that the other end has chosen, or 0.</summary>
    public uint Tag { get; set; }

    /// <summary>Adds a chunk, and first sends the packet so far if the chunk does not fit.</summary>
    public void Add(Chunk chunk)
    {
        switch (chunk)
        {
            case DataChunk data:
                AddData(data);
                break;
            case InitChunk init:
                AddInit(ChunkType.Init, init.Parameters, []);
                break;
            case InitAckChunk ack:
                AddInit(ChunkType.InitAck, ack.Parameters, EncodeParameter(CookieParameter, ack.Cookie));
                break;
            case SackChunk sack:
                AddSack(sack);
                break;
            case ResetRequest request:
                Add(new OpaqueChunk(ChunkType.Reconfig, EncodeParameter(ResetRequestParameter, Encode(request))));
                break;
            case ResetResponse response:
                Add(new OpaqueChunk(ChunkType.Reconfig, EncodeParameter(ResetResponseParameter, Encode(response))));
                break;
            case OpaqueChunk opaque:
                opaque.Value.CopyTo(Reserve(opaque.Type, opaque.Flags, opaque.Value.Length));
                break;
        }
    }

    /// <summary>Sends a chunk that may share no packet, under a tag of its own.</summary>
    public void SendAlone(Chunk chunk, uint tag)
    {
        Flush();
        Add(chunk);
        Flush(tag);
    }

    /// <summary>Sends the chunks that have been added, if any.</summary>
    public void Flush() => Flush(Tag);

    private static byte[] EncodeParameter(ushort type, ReadOnlySpan<byte> value)
    {
        var bytes = new byte[ItemHeaderBytes + value.Length];
        WriteUInt16BigEndian(bytes, type);
        WriteUInt16BigEndian(bytes.AsSpan(2), (ushort)bytes.Length);
        value.CopyTo(bytes.AsSpan(ItemHeaderBytes));
        return bytes;
    }

    private static Span<byte> Encode(ResetRequest request)
    {
        Span<byte> value = new byte[ResetFieldBytes + (2 * request.Streams.Count)];
        WriteUInt32BigEndian(value, request.Number);
        WriteUInt32BigEndian(value[4..], request.LastAnswered);
        WriteUInt32BigEndian(value[8..], request.LastTsn);
        foreach (var (i, stream) in request.Streams.Index())
        {
            WriteUInt16BigEndian(value[(ResetFieldBytes + (2 * i))..], stream);
        }

        return value;
    }

    private static Span<byte> Encode(ResetResponse response)
    {
        Span<byte> value = new byte[2 * sizeof(uint)];
        WriteUInt32BigEndian(value, response.Number);
        WriteUInt32BigEndian(value[4..], (uint)response.Result);
        return value;
    }

    private void AddData(DataChunk data)
    {
        var value = Reserve(ChunkType.Data, (byte)data.Flags, DataFieldBytes + data.Payload.Length);
        WriteUInt32BigEndian(value, data.Tsn);
        WriteUInt16BigEndian(value[4..], data.Stream);
        WriteUInt16BigEndian(value[6..], data.Sequence);
        WriteUInt32BigEndian(value[8..], data.Protocol);
        data.Payload.CopyTo(value[DataFieldBytes..]);
    }

    private void AddInit(ChunkType type, InitParameters parameters, byte[] cookie)
    {
        var extensions = EncodeParameter(SupportedExtensionsParameter, [(byte)ChunkType.Reconfig]);
        var value = Reserve(type, flags: 0, InitFieldBytes + Pad(cookie.Length) + extensions.Length);
        WriteUInt32BigEndian(value, parameters.Tag);
        WriteUInt32BigEndian(value[4..], parameters.Window);
        WriteUInt16BigEndian(value[8..], parameters.OutboundStreams);
        WriteUInt16BigEndian(value[10..], parameters.InboundStreams);
        WriteUInt32BigEndian(value[12..], parameters.Tsn);
        cookie.CopyTo(value[InitFieldBytes..]);
        extensions.CopyTo(value[^extensions.Length..]);
    }

    private void AddSack(SackChunk sack)
    {
        var value = Reserve(ChunkType.Sack, flags: 0, SackFieldBytes + (4 * sack.Gaps.Count));
        WriteUInt32BigEndian(value, sack.Cumulative);
        WriteUInt32BigEndian(value[4..], sack.Window);
        WriteUInt16BigEndian(value[8..], (ushort)sack.Gaps.Count);
        for (var i = 0; i < sack.Gaps.Count; i++)
        {
            var block = value[(SackFieldBytes + (4 * i))..];
            WriteUInt16BigEndian(block, sack.Gaps[i].First);
            WriteUInt16BigEndian(block[2..], sack.Gaps[i].Last);
        }
    }

    /// <summary>Writes a chunk's header, and returns the zeroed room for its value.</summary>
    private Span<byte> Reserve(ChunkType type, byte flags, int valueBytes)
    {
        var chunkBytes = ItemHeaderBytes + valueBytes;
        if (length + Pad(chunkBytes) > MaxPacketBytes) Flush();
        var chunk = packet.AsSpan(length, Pad(chunkBytes));
        length += chunk.Length;
        chunk.Clear();
        chunk[0] = (byte)type;
        chunk[1] = flags;
        WriteUInt16BigEndian(chunk[2..], (ushort)chunkBytes);
        return chunk[ItemHeaderBytes..chunkBytes];
    }

    private void Flush(uint tag)
    {
        if (length == HeaderBytes) return;
        var bytes = packet.AsSpan(0, length);
        length = HeaderBytes;
        WriteUInt16BigEndian(bytes, sourcePort);
        WriteUInt16BigEndian(bytes[2..], destinationPort);
        WriteUInt32BigEndian(bytes[4..], tag);
        WriteUInt32LittleEndian(bytes[ChecksumOffset..], ComputeChecksum(bytes));
        send(bytes);
    }
}
