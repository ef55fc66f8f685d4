using static System.Buffers.Binary.BinaryPrimitives;

namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>
/// SCTP's four-way handshake, which both ends may begin at once (RFC 9260, sections 5.1 and 5.2.1).
/// DTLS has proven the only other end, so the cookie needs no signature. It only carries that end's parameters back.
/// </summary>
internal sealed class HandshakeCore(InitParameters own, PacketWriter writer)
{
    private const int CookieBytes = 16;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(400);

    private InitAckChunk? accepted;

    /// <summary>The other end's parameters, or null until the handshake is complete.</summary>
    public InitParameters? Peer { get; private set; }

    /// <summary>When this end's last step is to be repeated, or null.</summary>
    public TimeSpan? Deadline { get; private set; } = TimeSpan.Zero;

    /// <summary>
    /// Takes a chunk. A step that comes again is answered again, since the answer may have been lost.
    /// </summary>
    public void Receive(Chunk chunk)
    {
        switch (chunk)
        {
            case InitChunk { Parameters: var peer } when IsSameEnd(peer):
                writer.SendAlone(new InitAckChunk(own, EncodeCookie(peer)), peer.Tag);
                break;
            case InitAckChunk { Cookie.Length: <= PacketWriter.MaxValueBytes } ack
                when Peer is null && accepted is null:
                accepted = ack;
                Deadline = TimeSpan.Zero;
                break;
            case OpaqueChunk { Type: ChunkType.CookieEcho, Value.Length: CookieBytes } echo
                when DecodeCookie(echo.Value) is var peer && IsSameEnd(peer):
                Complete(peer);
                writer.SendAlone(new OpaqueChunk(ChunkType.CookieAck, []), peer.Tag);
                break;
            case OpaqueChunk { Type: ChunkType.CookieAck } when accepted is not null:
                Complete(accepted.Parameters);
                break;
        }
    }

    /// <summary>Sends this end's next step, or repeats its last.</summary>
    public void Transmit(TimeSpan now)
    {
        if (Deadline is null || now < Deadline) return;
        Deadline = now + RetryInterval;
        if (accepted is null) writer.SendAlone(new InitChunk(own), tag: 0);
        else writer.SendAlone(new OpaqueChunk(ChunkType.CookieEcho, accepted.Cookie), accepted.Parameters.Tag);
    }

    private static byte[] EncodeCookie(InitParameters peer)
    {
        var cookie = new byte[CookieBytes];
        WriteUInt32BigEndian(cookie, peer.Tag);
        WriteUInt32BigEndian(cookie.AsSpan(4), peer.Window);
        WriteUInt16BigEndian(cookie.AsSpan(8), peer.OutboundStreams);
        WriteUInt16BigEndian(cookie.AsSpan(10), peer.InboundStreams);
        WriteUInt32BigEndian(cookie.AsSpan(12), peer.Tsn);
        return cookie;
    }

    private static InitParameters DecodeCookie(ReadOnlySpan<byte> cookie) => new(
        Tag: ReadUInt32BigEndian(cookie),
        Window: ReadUInt32BigEndian(cookie[4..]),
        OutboundStreams: ReadUInt16BigEndian(cookie[8..]),
        InboundStreams: ReadUInt16BigEndian(cookie[10..]),
        Tsn: ReadUInt32BigEndian(cookie[12..]));

    /// <summary>An end that restarts needs a new DTLS session, so another tag is never accepted later.</summary>
    private bool IsSameEnd(InitParameters peer) => Peer is null || Peer.Tag == peer.Tag;

    private void Complete(InitParameters peer)
    {
        Peer ??= peer;
        Deadline = null;
        writer.Tag = Peer.Tag;
    }
}
