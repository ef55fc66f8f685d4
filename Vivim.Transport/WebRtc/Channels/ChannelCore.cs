using Vivim.Transport.WebRtc.Sctp;

namespace Vivim.Transport.WebRtc.Channels;

/// <summary>
/// An association's one data channel, as a stream of bytes (RFC 8831 and 8832). It refuses a second channel, and one
/// that is unordered or unreliable, by closing it. A deterministic core.
/// </summary>
/// <param name="ownStream">The stream on which this end opens the channel, or null if the other end does.</param>
internal sealed class ChannelCore(SctpCore sctp, ushort? ownStream)
{
    private const uint ControlProtocol = 50;
    private const uint TextProtocol = 51;
    private const uint BinaryProtocol = 53;
    private const byte OpenType = 3;
    private const byte AckType = 2;
    private const byte ReliableOrdered = 0;
    private const int OpenBytes = 12;

    private readonly Queue<DataChunk> inbox = new();
    private ushort? stream;
    private ushort nextSequence;
    private int readOffset;
    private bool isReset;

    /// <summary>Whether the channel has opened. It may have closed since.</summary>
    public bool HasOpened => stream is not null;

    /// <summary>Whether either end has closed the channel, so that nothing more may be sent.</summary>
    public bool IsClosing { get; private set; }

    /// <summary>Whether the other end has closed the channel, and all that it has sent has arrived.</summary>
    public bool IsClosedByPeer => isReset || sctp.IsEndedByPeer;

    /// <summary>Whether both ends have closed the channel, and this end's data is acknowledged.</summary>
    public bool IsClosed => isReset && sctp.Resets.IsIdle;

    public bool HasData => inbox.Count > 0;

    /// <summary>Whether <see cref="Send"/> may be called. The buffer is overdrawn by at most one message.</summary>
    public bool HasRoom => sctp.Sender.HasRoom;

    /// <summary>Acts on what the association has received. Call it after each packet.</summary>
    public void Advance()
    {
        if (!sctp.IsEstablished) return;
        if (stream is null && ownStream is not null)
        {
            stream = ownStream;
            // Priority 256 is the normal one. The label and the protocol are empty.
            Enqueue(ControlProtocol, [OpenType, ReliableOrdered, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        }

        while (sctp.Receiver.TryTake(out var chunk)) Sort(chunk);
        if (sctp.PeerReset is not { } reset || !sctp.Receiver.HasReached(reset.LastTsn)) return;
        sctp.PeerReset = null;
        if (stream is not { } id || (reset.Streams.Count > 0 && !reset.Streams.Contains(id))) return;
        isReset = true;
        Close();
    }

    /// <summary>Queues one binary message.</summary>
    public void Send(ReadOnlySpan<byte> message) => Enqueue(BinaryProtocol, message);

    /// <summary>Reads across the bounds of messages. Text counts as its UTF-8.</summary>
    /// <returns>The number of bytes, which is 0 if none has arrived.</returns>
    public int Read(Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length && inbox.TryPeek(out var chunk))
        {
            var count = Math.Min(buffer.Length - total, chunk.Payload.Length - readOffset);
            chunk.Payload.AsSpan(readOffset, count).CopyTo(buffer[total..]);
            total += count;
            readOffset += count;
            if (readOffset < chunk.Payload.Length) break;
            readOffset = 0;
            sctp.Receiver.Release(inbox.Dequeue());
        }

        return total;
    }

    /// <summary>Closes the channel behind the data that is queued.</summary>
    public void Close()
    {
        if (!IsClosing && stream is { } id) sctp.Resets.Request(id);
        IsClosing = true;
    }

    private void Sort(DataChunk chunk)
    {
        if (chunk.Stream == stream && !isReset && chunk.Protocol is BinaryProtocol or TextProtocol)
        {
            inbox.Enqueue(chunk);
            return;
        }

        sctp.Receiver.Release(chunk);
        var isOpen = chunk is { Protocol: ControlProtocol, Payload: [OpenType, ..] }
            && chunk.Flags.HasFlag(DataFlags.Begin);
        if (!isOpen || chunk.Stream == stream) return;
        if (stream is null && chunk.Payload is [_, ReliableOrdered, ..] and { Length: >= OpenBytes })
        {
            stream = chunk.Stream;
            Enqueue(ControlProtocol, [AckType]);
        }
        else
        {
            sctp.Resets.Request(chunk.Stream);
        }
    }

    private void Enqueue(uint protocol, ReadOnlySpan<byte> message) =>
        sctp.Sender.Enqueue(stream.GetValueOrDefault(), nextSequence++, protocol, message);
}
