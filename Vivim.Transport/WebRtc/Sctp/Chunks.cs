namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>The chunk types of RFC 9260, and that of stream resets (RFC 6525).</summary>
internal enum ChunkType : byte
{
    Data = 0,
    Init = 1,
    InitAck = 2,
    Sack = 3,
    Heartbeat = 4,
    HeartbeatAck = 5,
    Abort = 6,
    Shutdown = 7,
    ShutdownAck = 8,
    Error = 9,
    CookieEcho = 10,
    CookieAck = 11,
    ShutdownComplete = 14,
    Reconfig = 130,
}

/// <summary>The flags of a DATA chunk.</summary>
[Flags]
internal enum DataFlags : byte
{
    None = 0,
    End = 1,
    Begin = 2,
    Unordered = 4,

    /// <summary>Asks for a SACK without delay (RFC 7053).</summary>
    Immediate = 8,
}

/// <summary>An SCTP packet, as it travels inside one DTLS record (RFC 8261).</summary>
/// <param name="Tag">The verification tag.</param>
internal sealed record SctpPacket(ushort SourcePort, ushort DestinationPort, uint Tag, IReadOnlyList<Chunk> Chunks);

internal abstract record Chunk;

/// <summary>A message, or a fragment of one.</summary>
/// <param name="Tsn">Numbers all DATA chunks of the association, and wraps around.</param>
/// <param name="Sequence">Numbers the messages of the stream.</param>
/// <param name="Protocol">The payload protocol identifier.</param>
internal sealed record DataChunk(
    uint Tsn, ushort Stream, ushort Sequence, uint Protocol, DataFlags Flags, byte[] Payload) : Chunk
{
    /// <summary>
    /// What the chunk counts for in a buffer. The minimum keeps tiny chunks from outgrowing its bound.
    /// </summary>
    public int Cost => Math.Max(Payload.Length, 256);
}

/// <summary>What an end tells in INIT or INIT ACK.</summary>
/// <param name="Window">The bytes that it has room for.</param>
internal sealed record InitParameters(uint Tag, uint Window, ushort OutboundStreams, ushort InboundStreams, uint Tsn);

internal sealed record InitChunk(InitParameters Parameters) : Chunk;

internal sealed record InitAckChunk(InitParameters Parameters, byte[] Cookie) : Chunk;

/// <summary>
/// Chunks that have arrived beyond a missing one, as offsets from the cumulative TSN. Both ends count.
/// </summary>
internal readonly record struct GapBlock(ushort First, ushort Last);

/// <param name="Cumulative">All chunks up to this TSN have arrived.</param>
internal sealed record SackChunk(uint Cumulative, uint Window, IReadOnlyList<GapBlock> Gaps) : Chunk;

/// <summary>Says that the sender writes no more on some streams, or on all if it names none.</summary>
/// <param name="LastTsn">The reset takes effect once this chunk has arrived.</param>
internal sealed record ResetRequest(uint Number, uint LastAnswered, uint LastTsn, IReadOnlyList<ushort> Streams)
    : Chunk;

/// <summary>The results of RFC 6525, section 4.4, that this program sends or must tell apart.</summary>
internal enum ResetResult : uint
{
    Performed = 1,
    InProgress = 6,
}

internal sealed record ResetResponse(uint Number, ResetResult Result) : Chunk;

/// <summary>A chunk whose value needs no decoding.</summary>
internal sealed record OpaqueChunk(ChunkType Type, byte[] Value, byte Flags = 0) : Chunk;
