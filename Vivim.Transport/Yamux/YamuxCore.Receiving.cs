using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Yamux;

// Reads the peer's frames. They may arrive in pieces of any size, and the core never holds more of a frame than its header.
internal sealed partial class YamuxCore
{
    /// <summary>Only a peer that sends pings or opens streams, and does not read the answers, makes the queue this long.</summary>
    private const int MaxControlFrames = 8_192;

    private readonly byte[] partialHeader = new byte[YamuxHeader.Size];
    private int partialHeaderBytes;
    private YamuxHeader frame;
    private uint bodyBytesLeft;

    /// <summary>The stream whose window the frame's header was checked against. A stream opened since then must not get the body.</summary>
    private StreamState? addressed;

    /// <summary>The number of frames received so far.</summary>
    public long Frames { get; private set; }

    /// <summary>The number of streams that the peer has opened beyond its limit.</summary>
    public long RefusedStreams { get; private set; }

    /// <summary>Whether the peer has sent GoAway.</summary>
    public bool IsPeerLeaving { get; private set; }

    /// <summary>Takes the next bytes from the peer.</summary>
    /// <exception cref="MalformedException">The peer has broken the protocol. The session must end.</exception>
    public void Receive(ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        lastReceivedTick = ticks;
        while (!bytes.IsEmpty && Failure is null) bytes = bytes[(bodyBytesLeft > 0 ? ReceiveBody(bytes) : ReceiveHeader(bytes, now))..];
    }

    private int ReceiveHeader(ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        var count = Math.Min(bytes.Length, YamuxHeader.Size - partialHeaderBytes);
        bytes[..count].CopyTo(partialHeader.AsSpan(partialHeaderBytes));
        partialHeaderBytes = (partialHeaderBytes + count) % YamuxHeader.Size;
        if (partialHeaderBytes > 0) return count;

        frame = YamuxHeader.Read(partialHeader);
        Frames++;
        if (frame.Type == FrameType.Ping) OnPing(now);
        else if (frame.Type == FrameType.GoAway) IsPeerLeaving = true;
        else OnStreamFrame();
        return control.Count <= MaxControlFrames ? count : throw new MalformedException("the peer asks and does not read the answers");
    }

    private void OnPing(TimeSpan now)
    {
        if (frame.Flags.HasFlag(FrameFlags.Syn)) control.Enqueue(new YamuxHeader(FrameType.Ping, FrameFlags.Ack, 0, frame.Length));
        else if (ping is { } open && open.Number == frame.Length)
            (RoundTrip, ping, nextPingTick) = (now - open.At, null, ticks + PingTicks);
    }

    private void OnStreamFrame()
    {
        if (frame.Type == FrameType.Data) bodyBytesLeft = frame.Length;
        if (bodyBytesLeft > MaxWindowBytes) throw new MalformedException($"a frame of {bodyBytesLeft} bytes exceeds every window");
        if (frame.Flags.HasFlag(FrameFlags.Syn)) Accept();
        addressed = streams.GetValueOrDefault(frame.StreamId) is { IsAnnounced: true } known ? known : null;
        // Frames of a stream that this side has reset may still be under way.
        if (addressed is not { IsOver: false } stream) return;
        if (frame.Flags.HasFlag(FrameFlags.Ack)) Acknowledge(stream);
        if (bodyBytesLeft > stream.ReceiveCredit)
            throw new MalformedException($"a frame of {bodyBytesLeft} bytes exceeds the window of {stream.ReceiveCredit}");
        if (frame.Type == FrameType.WindowUpdate)
        {
            stream.SendCredit = Math.Min(stream.SendCredit + frame.Length, uint.MaxValue);
            Schedule(stream);
        }

        if (bodyBytesLeft == 0) EndFrame(stream);
    }

    private void Accept()
    {
        var id = frame.StreamId;
        if (id == 0 || id % 2 == nextId % 2 || streams.ContainsKey(id)) throw new MalformedException($"the peer may not open stream {id}");
        var hasRoom = inbound < maxInboundStreams;
        control.Enqueue(new YamuxHeader(FrameType.WindowUpdate, hasRoom ? FrameFlags.Ack : FrameFlags.Rst, id, 0));
        if (!hasRoom)
        {
            RefusedStreams++;
            return;
        }

        inbound++;
        Accepted.Enqueue(streams[id] = new StreamState(id, isInbound: true));
    }

    private int ReceiveBody(ReadOnlySpan<byte> bytes)
    {
        var count = (int)Math.Min(bytes.Length, bodyBytesLeft);
        bodyBytesLeft -= (uint)count;
        if (addressed is not { IsOver: false } stream) return count;
        stream.ReceiveCredit -= count;
        if (stream.HasReceivedFin)
        {
            Reset(stream, "the peer has written after its FIN");
            return count;
        }

        // A reset would also destroy what the stream's former user has written, so the bytes are only dropped.
        if (stream.ReleasedAtTick is null)
        {
            stream.Unread.Write(bytes[..count]);
            UnreadBytes += count;
            Changed.Add(stream);
        }

        if (bodyBytesLeft == 0) EndFrame(stream);
        while (UnreadBytes > MaxUnreadBytes && streams.Values.MaxBy(one => one.Unread.Length) is { } fullest)
            Reset(fullest, $"the connection's streams hold more than {MaxUnreadBytes} unread bytes");
        return count;
    }

    private void EndFrame(StreamState stream)
    {
        if (frame.Flags.HasFlag(FrameFlags.Rst)) Break(stream, "the peer has reset the stream");
        else if (frame.Flags.HasFlag(FrameFlags.Fin))
        {
            stream.HasReceivedFin = true;
            Changed.Add(stream);
            ForgetIfOver(stream);
        }
    }
}
