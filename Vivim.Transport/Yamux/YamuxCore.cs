namespace Vivim.Transport.Yamux;

/// <summary>
/// Many streams over one connection (libp2p/specs, yamux). Streams take turns, and control frames go first.
/// A stream's window grows while the peer fills it within a few round trips. A deterministic core: the shell moves the bytes and ticks.
/// </summary>
/// <param name="isDialer">The dialer's streams have odd ids.</param>
/// <param name="maxInboundStreams">A stream counts until its user has released it, so opening and resetting at once gains nothing.</param>
internal sealed partial class YamuxCore(bool isDialer, int maxInboundStreams)
{
    public const string ProtocolId = "/yamux/1.0.0";

    /// <summary>How often <see cref="Tick"/> is to be called.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    /// <summary>Ticks between an answered ping and the next.</summary>
    public const int PingTicks = 4;

    /// <summary>
    /// Ticks of silence after a ping that mean a dead peer. With <see cref="PingTicks"/> that stays below 20 s.
    /// </summary>
    public const int PongTicks = 15;

    /// <summary>
    /// Ticks that a peer has for its answer while other bytes arrive. On a slow link the answer waits behind them, but
    /// a peer that only writes must not stay for ever.
    /// </summary>
    public const int BusyPongTicks = 120;

    /// <summary>Ticks that a released stream may take to send its rest and see the peer's FIN. Then it is reset.</summary>
    private const int LingerTicks = 30;

    private const int MaxWindowBytes = 16 << 20;
    private const int MaxUnsentBytes = 128 << 10;

    /// <summary>The specification's ACK backlog.</summary>
    private const int MaxUnacknowledged = 256;

    private readonly Dictionary<uint, StreamState> streams = [];
    private readonly Queue<YamuxHeader> control = new();
    private readonly Queue<StreamState> senders = new();
    private readonly Queue<StreamState> unannounced = new();
    private uint nextId = isDialer ? 1u : 2u;
    private int inbound;
    private int unacknowledged;
    private long grownBytes;
    private long ticks;
    private long nextPingTick;
    private long lastReceivedTick;
    private (uint Number, long Tick, TimeSpan At)? ping;

    /// <summary>The limit on <see cref="UnreadBytes"/>. Windows may grow by half of it. Beyond it, the fullest stream is reset.</summary>
    public int MaxUnreadBytes { get; set; } = 8 << 20;

    /// <summary>The bytes of all streams that have arrived and that nobody has read yet.</summary>
    public int UnreadBytes { get; private set; }

    public int StreamCount => streams.Count;

    /// <summary>The time that the last ping took, or null before the first answer.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>Output: the streams that the peer has opened.</summary>
    public Queue<StreamState> Accepted { get; } = new();

    /// <summary>Output: the streams whose waiting reader or writer should try again.</summary>
    public HashSet<StreamState> Changed { get; } = [];

    /// <summary>Whether <see cref="Poll"/> may have something.</summary>
    public bool HasOutput => control.Count > 0 || senders.Count > 0;

    /// <summary>Why the session has ended, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>Opens a stream. It can be written to at once.</summary>
    /// <exception cref="IOException">The session has ended, or is about to.</exception>
    public StreamState Open()
    {
        if (Failure is not null || IsPeerLeaving) throw new IOException(Failure ?? "the peer takes no more streams");
        if (nextId >= uint.MaxValue - 1) throw new IOException("the connection has used up its stream ids");
        var stream = streams[nextId] = new StreamState(nextId, isInbound: false);
        nextId += 2;
        unannounced.Enqueue(stream);
        Announce();
        return stream;
    }

    /// <returns>The number of bytes read, 0 at the stream's end, or null if the reader must wait.</returns>
    /// <exception cref="IOException">The stream is broken.</exception>
    public int? Read(StreamState stream, Span<byte> into, TimeSpan now)
    {
        if (stream.Unread.Length == 0)
            return stream.HasReceivedFin && stream.ReleasedAtTick is null ? 0 : Broken(stream) is { } why ? throw why : null;
        var count = stream.Unread.Read(into);
        UnreadBytes -= count;
        GiveCredit(stream, now);
        return count;
    }

    /// <returns>The number of bytes taken. If that is not all, the writer must wait.</returns>
    /// <exception cref="IOException">The stream is broken, or closed for writing.</exception>
    public int Write(StreamState stream, ReadOnlySpan<byte> bytes)
    {
        if (Broken(stream) is { } why) throw why;
        if (stream.IsWriteClosed) throw new IOException("the stream is closed for writing");
        var count = Math.Min(bytes.Length, MaxUnsentBytes - stream.Unsent.Length);
        stream.Unsent.Write(bytes[..count]);
        Schedule(stream);
        return count;
    }

    /// <summary>Sends FIN after what has been written. The peer can go on writing.</summary>
    public void CloseWrite(StreamState stream)
    {
        stream.IsWriteClosed = true;
        Schedule(stream);
    }

    /// <summary>Breaks a stream in both directions, and drops its bytes.</summary>
    public void Reset(StreamState stream, string why)
    {
        if (stream.IsAnnounced && !stream.IsOver) control.Enqueue(new YamuxHeader(FrameType.WindowUpdate, FrameFlags.Rst, stream.Id, 0));
        stream.HasReceivedFin = false;
        Break(stream, why);
    }

    /// <summary>The stream's user lets go. What it has written is still sent. What the peer still writes is dropped.</summary>
    public void Release(StreamState stream)
    {
        stream.ReleasedAtTick ??= ticks;
        DropUnread(stream);
        CloseWrite(stream);
        Changed.Add(stream);
        ForgetIfOver(stream);
    }

    /// <summary>The connection is gone. A stream that has arrived whole can still be read.</summary>
    public void End(string why)
    {
        Failure ??= why;
        foreach (var stream in streams.Values.ToList()) Break(stream, Failure);
        control.Clear();
        senders.Clear();
    }

    /// <summary>Counts ticks and not time, so that a process that was suspended does not blame its peers.</summary>
    /// <returns>Why the peer counts as dead, or null.</returns>
    public string? Tick(TimeSpan now)
    {
        ticks++;
        foreach (var stream in streams.Values.Where(stream => ticks - stream.ReleasedAtTick > LingerTicks).ToList())
            Reset(stream, "the peer has not closed its side");
        // A slow reader may take minutes for half a window. Without credit meanwhile, the peer would take it for stalled.
        foreach (var stream in streams.Values.Where(stream => stream.ReceiveCredit == 0 && stream.CreditOwed > 0)) SendCreditOwed(stream);
        if (ping is { } open) return CheckPing(open.Tick);
        if (ticks < nextPingTick) return null;
        ping = ((uint)ticks, ticks, now);
        control.Enqueue(new YamuxHeader(FrameType.Ping, FrameFlags.Syn, 0, (uint)ticks));
        return null;
    }

    /// <summary>Fills a buffer with the next frames.</summary>
    /// <returns>The number of bytes to send.</returns>
    public int Poll(Span<byte> into)
    {
        var rest = into;
        while (rest.Length > YamuxHeader.Size)
        {
            if (control.TryDequeue(out var header))
            {
                header.Write(rest);
                rest = rest[YamuxHeader.Size..];
            }
            else if (senders.TryDequeue(out var stream)) rest = rest[TakeTurn(stream, rest)..];
            else break;
        }

        return into.Length - rest.Length;
    }

    private static IOException? Broken(StreamState stream) =>
        stream.Failure is { } why ? new IOException(why) : stream.ReleasedAtTick is null ? null : new IOException("the stream is closed");

    private string? CheckPing(long sentTick)
    {
        var limit = ticks - lastReceivedTick >= PongTicks ? PongTicks : BusyPongTicks;
        return ticks - sentTick >= limit ? $"the peer has not answered a ping for {limit} s" : null;
    }

    private int TakeTurn(StreamState stream, Span<byte> into)
    {
        stream.IsScheduled = false;
        if (!stream.CanSend) return 0;
        var count = stream.Unsent.Read(into.Slice(YamuxHeader.Size, (int)Math.Min(into.Length - YamuxHeader.Size, stream.SendCredit)));
        stream.SendCredit -= count;
        stream.HasSentFin = count == 0;
        (count > 0
            ? new YamuxHeader(FrameType.Data, FrameFlags.None, stream.Id, (uint)count)
            : new YamuxHeader(FrameType.WindowUpdate, FrameFlags.Fin, stream.Id, 0)).Write(into);
        Changed.Add(stream);
        Schedule(stream);
        ForgetIfOver(stream);
        return YamuxHeader.Size + count;
    }

    private void Schedule(StreamState stream)
    {
        if (stream.IsScheduled || !stream.CanSend) return;
        stream.IsScheduled = true;
        senders.Enqueue(stream);
    }

    private void Announce()
    {
        while (unacknowledged < MaxUnacknowledged && unannounced.TryDequeue(out var stream))
        {
            if (stream.IsOver) continue;
            (stream.IsAnnounced, stream.AwaitsAck) = (true, true);
            unacknowledged++;
            control.Enqueue(new YamuxHeader(FrameType.WindowUpdate, FrameFlags.Syn, stream.Id, 0));
            Schedule(stream);
        }
    }

    private void Acknowledge(StreamState stream)
    {
        if (!stream.AwaitsAck) return;
        stream.AwaitsAck = false;
        unacknowledged--;
        Announce();
    }

    /// <summary>
    /// Gives credit when half the window is used up. If that took under four round trips, the window holds the peer back, so it doubles.
    /// This is the rule of QUIC's flow control in Chromium, and of go-yamux.
    /// </summary>
    private void GiveCredit(StreamState stream, TimeSpan now)
    {
        if (stream.CreditOwed < stream.WindowBytes / 2) return;
        if (now - stream.CreditedAt < 4 * RoundTrip)
        {
            var room = Math.Min(MaxWindowBytes - stream.WindowBytes, (MaxUnreadBytes / 2) - grownBytes);
            var growth = (int)Math.Clamp(room, 0, stream.WindowBytes);
            stream.WindowBytes += growth;
            grownBytes += growth;
        }

        SendCreditOwed(stream);
        stream.CreditedAt = now;
    }

    private void SendCreditOwed(StreamState stream)
    {
        control.Enqueue(new YamuxHeader(FrameType.WindowUpdate, FrameFlags.None, stream.Id, (uint)stream.CreditOwed));
        stream.ReceiveCredit += stream.CreditOwed;
    }

    private void Break(StreamState stream, string why)
    {
        stream.Failure ??= why;
        stream.Unsent.Clear();
        if (!stream.HasReceivedFin) DropUnread(stream);
        Changed.Add(stream);
        Acknowledge(stream);
        ForgetIfOver(stream);
    }

    private void DropUnread(StreamState stream)
    {
        UnreadBytes -= stream.Unread.Length;
        stream.Unread.Clear();
    }

    private void ForgetIfOver(StreamState stream)
    {
        if (!stream.IsOver || stream.ReleasedAtTick is null || streams.GetValueOrDefault(stream.Id) != stream) return;
        streams.Remove(stream.Id);
        Acknowledge(stream);
        grownBytes -= stream.WindowBytes - StreamState.InitialWindowBytes;
        if (stream.IsInbound) inbound--;
    }
}
