using System.Diagnostics.CodeAnalysis;
using Vivim.Protocol;

namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>
/// One SCTP association over DTLS, with reliable and ordered delivery. It writes answers as packets come in, and the
/// rest in <see cref="Transmit"/>. A deterministic core.
/// </summary>
internal sealed class SctpCore
{
    private const ushort Streams = 1_024;

    /// <summary>ICE finds a dead path sooner. This is for an end that answers its checks, and nothing else.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(60);

    private readonly InitParameters own;
    private readonly PacketWriter writer;
    private readonly HandshakeCore handshake;
    private Established? established;

    /// <param name="tag">Random, and not 0.</param>
    /// <param name="firstTsn">Random.</param>
    public SctpCore(uint tag, uint firstTsn, PacketWriter writer)
    {
        own = new InitParameters(tag, ReceiverCore.WindowBytes, Streams, Streams, firstTsn);
        this.writer = writer;
        handshake = new HandshakeCore(own, writer);
    }

    [MemberNotNullWhen(true, nameof(established))]
    public bool IsEstablished => established is not null;

    /// <summary>Why the association has ended, or null.</summary>
    public string? EndReason { get; private set; }

    /// <summary>Whether it was the other end that has shut the association down or aborted it.</summary>
    public bool IsEndedByPeer { get; private set; }

    public SenderCore Sender => Open.Sender;

    public ReceiverCore Receiver => Open.Receiver;

    public ResetCore Resets => Open.Resets;

    /// <summary>The other end's latest request, which counts once the receiver has reached its last TSN.</summary>
    public ResetRequest? PeerReset { get; set; }

    /// <summary>When <see cref="Transmit"/> has work again if no packet comes, or null.</summary>
    public TimeSpan? Deadline => IsEstablished
        ? Earlier(Earlier(Sender.Deadline, Receiver.Deadline), Resets.Deadline)
        : handshake.Deadline;

    private Established Open => Invariant.Present(established, "the handshake is complete");

    /// <summary>Takes a packet. One with a wrong verification tag is dropped.</summary>
    public void Receive(SctpPacket packet, TimeSpan now)
    {
        if (EndReason is not null || !HasValidTag(packet)) return;
        var hasData = false;
        // A SACK may cost a walk over all outstanding chunks, and the last one says all.
        var lastSack = packet.Chunks.LastOrDefault(chunk => chunk is SackChunk);
        foreach (var chunk in packet.Chunks)
        {
            if (chunk is DataChunk data && IsEstablished)
            {
                Receiver.Accept(data, now);
                hasData = true;
            }
            else if (chunk is not SackChunk || ReferenceEquals(chunk, lastSack))
            {
                ReceiveControl(chunk, now);
            }
        }

        if (hasData) Receiver.EndPacket(writer, now);
    }

    /// <summary>Runs the timers, and sends all that is due.</summary>
    public void Transmit(TimeSpan now)
    {
        if (EndReason is not null) return;
        handshake.Transmit(now);
        if (!IsEstablished) return;
        Receiver.Transmit(writer, now);
        Resets.Transmit(writer, Sender, now);
        Sender.Transmit(writer, now);
        writer.Flush();
        if (now - Sender.SilentSince > SilenceTimeout)
        {
            Abort($"the other end has acknowledged nothing for {SilenceTimeout.TotalSeconds} s");
        }
    }

    /// <summary>
    /// Ends the association at once, with the cause that browsers give when a page closes a connection.
    /// </summary>
    public void Abort(string reason)
    {
        if (EndReason is not null) return;
        EndReason = reason;
        byte[] userInitiated = [0, 12, 0, 4];
        if (IsEstablished) writer.SendAlone(new OpaqueChunk(ChunkType.Abort, userInitiated), writer.Tag);
    }

    private static TimeSpan? Earlier(TimeSpan? one, TimeSpan? other) => one is null || other < one ? other : one;

    private bool HasValidTag(SctpPacket packet) => packet.Chunks switch
    {
        [InitChunk] => packet.Tag == 0,
        // The flag says that an end without an association has reflected this end's packet.
        [OpaqueChunk { Type: ChunkType.Abort, Flags: 1 }] => IsEstablished && packet.Tag == writer.Tag,
        _ => packet.Tag == own.Tag,
    };

    private void ReceiveControl(Chunk chunk, TimeSpan now)
    {
        switch (chunk)
        {
            case SackChunk sack when IsEstablished:
                Sender.Acknowledge(sack, now);
                break;
            case ResetRequest request when IsEstablished:
                PeerReset = request;
                writer.Add(Resets.Answer(request, Receiver.HasReached(request.LastTsn)));
                break;
            case ResetResponse response when IsEstablished:
                Resets.Receive(response);
                break;
            case OpaqueChunk { Type: ChunkType.Heartbeat, Value.Length: <= PacketWriter.MaxValueBytes } beat
                when IsEstablished:
                writer.Add(new OpaqueChunk(ChunkType.HeartbeatAck, beat.Value));
                break;
            case OpaqueChunk { Type: ChunkType.Shutdown or ChunkType.Abort } end:
                // An end that shuts down has closed its channel, so what waits here has no reader.
                if (end.Type == ChunkType.Shutdown)
                {
                    writer.SendAlone(new OpaqueChunk(ChunkType.ShutdownAck, []), writer.Tag);
                }

                EndReason = "the other end has closed the association";
                IsEndedByPeer = true;
                break;
            default:
                handshake.Receive(chunk);
                if (handshake.Peer is { } peer) established ??= Establish(peer);
                break;
        }
    }

    private Established Establish(InitParameters peer) =>
        new(new SenderCore(own.Tsn, peer.Window), new ReceiverCore(peer.Tsn), new ResetCore(own.Tsn, peer.Tsn));

    private sealed record Established(SenderCore Sender, ReceiverCore Receiver, ResetCore Resets);
}
