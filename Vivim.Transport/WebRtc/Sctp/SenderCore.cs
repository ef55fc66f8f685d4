namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>
/// The sending half of an association (RFC 9260, section 6). Instead of counting SACKs that miss a chunk, it takes the
/// chunk for lost once three later transmissions have arrived, as QUIC does. That also finds a lost retransmission.
/// </summary>
internal sealed class SenderCore(uint firstTsn, uint peerWindow)
{
    /// <summary>Bounds the chunks that wait or are in flight, and so the bytes of one round trip.</summary>
    public const int BufferBytes = 1 << 20;

    /// <summary>Bounds the chunks that wait. On a slow link, each delays the pings and votes behind it.</summary>
    public const int MaxUnsentBytes = 64 << 10;

    private const int ReorderingThreshold = 3;

    private readonly Queue<DataChunk> unsent = new();
    private readonly Queue<Outstanding> outstanding = new();
    private readonly CongestionCore congestion = new();
    private uint nextTsn = firstTsn;
    private uint cumulative = unchecked(firstTsn - 1);
    private long window = peerWindow;
    private int unsentBytes;
    private int flightBytes;
    private int lostChunks;
    private long transmissions;
    private long latestArrived;
    private long recoveryStart;
    private bool mayExceedWindow;
    private bool isProbing;
    private TimeSpan lastSent;

    private enum Fate
    {
        InFlight,
        Arrived,
        Lost,
    }

    /// <summary>The cost of all chunks that are not yet acknowledged.</summary>
    public int BufferedBytes { get; private set; }

    /// <summary>Whether another message may be queued.</summary>
    public bool HasRoom => unsentBytes < MaxUnsentBytes && BufferedBytes < BufferBytes;

    /// <summary>The TSN of the last chunk that was queued.</summary>
    public uint LastTsn => unchecked(nextTsn - 1);

    /// <summary>When the retransmission timer fires, or null if nothing is outstanding.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>Since when a chunk has waited without any SACK, or null.</summary>
    public TimeSpan? SilentSince { get; private set; }

    /// <summary>The chunks that were sent again.</summary>
    public long Retransmissions { get; private set; }

    /// <summary>Queues a message in fragments that each fit a packet.</summary>
    public void Enqueue(ushort stream, ushort sequence, uint protocol, ReadOnlySpan<byte> message)
    {
        for (var flags = DataFlags.Begin; !message.IsEmpty; flags = DataFlags.None)
        {
            var fragment = message[..Math.Min(message.Length, PacketWriter.MaxPayloadBytes)];
            message = message[fragment.Length..];
            if (message.IsEmpty) flags |= DataFlags.End;
            var chunk = new DataChunk(nextTsn++, stream, sequence, protocol, flags, fragment.ToArray());
            unsent.Enqueue(chunk);
            unsentBytes += chunk.Cost;
            BufferedBytes += chunk.Cost;
        }
    }

    /// <summary>Takes a SACK. One that is outdated, or acknowledges what was never sent, is ignored.</summary>
    public void Acknowledge(SackChunk sack, TimeSpan now)
    {
        var advance = unchecked((int)(sack.Cumulative - cumulative));
        if (advance < 0 || advance > outstanding.Count) return;
        var wasWindowFull = flightBytes >= congestion.Window;
        var arrived = TakeCumulative(advance);
        TakeGaps(sack.Gaps, arrived);
        window = sack.Window;

        if (arrived.FindLast(one => !one.IsRepeated) is { } sample) congestion.NoteRoundTrip(now - sample.Sent);
        if (sack.Gaps.Count > 0) DetectLosses();
        if (wasWindowFull) congestion.Grow(arrived.Where(one => one.Order > recoveryStart).Sum(one => one.Bytes));
        if (isProbing && window >= PacketWriter.MaxPayloadBytes)
        {
            // The probe has most likely met the closed window, and its timer has backed off.
            isProbing = false;
            if (outstanding.TryPeek(out var probe) && probe.Fate == Fate.InFlight) SetFate(probe, Fate.Lost);
        }

        if (advance > 0) congestion.NoteProgress();
        if (advance > 0) Deadline = outstanding.Count > 0 ? now + congestion.Timeout : null;
        SilentSince = outstanding.Count > 0 ? now : null;
    }

    /// <summary>Writes what the windows allow: lost chunks first, then new ones.</summary>
    public void Transmit(PacketWriter writer, TimeSpan now)
    {
        if (now >= Deadline) TimeOut(now);
        if (lostChunks > 0) Retransmit(writer, now);
        if (outstanding.Count == 0 && unsent.Count > 0) congestion.NoteIdle(now - lastSent);
        while (CanSendNew())
        {
            var next = new Outstanding(unsent.Dequeue());
            unsentBytes -= next.Chunk.Cost;
            isProbing = next.Bytes > window;
            outstanding.Enqueue(next);
            flightBytes += next.Bytes;
            // Nothing follows the last chunk of a burst that would make the other end acknowledge it.
            Write(writer, next, isLast: !CanSendNew(), now);
        }
    }

    /// <summary>
    /// Without anything outstanding, one chunk may probe a closed window, whose opening may have been lost.
    /// </summary>
    private bool CanSendNew() => unsent.TryPeek(out var next) && lostChunks == 0 && flightBytes < congestion.Window
        && (outstanding.Count == 0 || flightBytes + next.Payload.Length <= window);

    private List<Outstanding> TakeCumulative(int advance)
    {
        var arrived = new List<Outstanding>(advance);
        for (var i = 0; i < advance; i++)
        {
            var done = outstanding.Dequeue();
            BufferedBytes -= done.Chunk.Cost;
            cumulative = done.Chunk.Tsn;
            NoteArrival(done, arrived);
        }

        return arrived;
    }

    private void TakeGaps(IReadOnlyList<GapBlock> gaps, List<Outstanding> arrived)
    {
        var gap = 0;
        var offset = 0;
        foreach (var one in outstanding)
        {
            offset++;
            while (gap < gaps.Count && gaps[gap].Last < offset) gap++;
            if (gap == gaps.Count) return;
            if (offset >= gaps[gap].First) NoteArrival(one, arrived);
        }
    }

    private void NoteArrival(Outstanding one, List<Outstanding> arrived)
    {
        if (one.Fate == Fate.Arrived) return;
        SetFate(one, Fate.Arrived);
        arrived.Add(one);
        // Of a repeated chunk, nobody knows which copy has arrived.
        if (!one.IsRepeated) latestArrived = Math.Max(latestArrived, one.Order);
    }

    private void DetectLosses()
    {
        foreach (var one in outstanding)
        {
            if (one.Fate != Fate.InFlight || one.Order + ReorderingThreshold > latestArrived) continue;
            SetFate(one, Fate.Lost);
            if (one.Order <= recoveryStart) continue;
            congestion.NoteLoss();
            recoveryStart = transmissions;
            mayExceedWindow = true;
        }
    }

    private void TimeOut(TimeSpan now)
    {
        // A receiver may drop what it has reported in a gap block. The first chunk shows that it has.
        var hasReneged = outstanding.Peek().Fate == Fate.Arrived;
        foreach (var one in outstanding.Where(one => hasReneged || one.Fate == Fate.InFlight)) SetFate(one, Fate.Lost);
        congestion.NoteTimeout();
        recoveryStart = transmissions;
        Deadline = now + congestion.Timeout;
    }

    private void Retransmit(PacketWriter writer, TimeSpan now)
    {
        foreach (var one in outstanding)
        {
            if (lostChunks == 0 || (flightBytes >= congestion.Window && !mayExceedWindow)) return;
            if (one.Fate != Fate.Lost) continue;
            mayExceedWindow = false;
            one.IsRepeated = true;
            Retransmissions++;
            SetFate(one, Fate.InFlight);
            Write(writer, one, isLast: true, now);
            if (one == outstanding.Peek()) Deadline = now + congestion.Timeout;
        }
    }

    private void Write(PacketWriter writer, Outstanding one, bool isLast, TimeSpan now)
    {
        one.Order = ++transmissions;
        one.Sent = now;
        lastSent = now;
        Deadline ??= now + congestion.Timeout;
        SilentSince ??= now;
        writer.Add(isLast ? one.Chunk with { Flags = one.Chunk.Flags | DataFlags.Immediate } : one.Chunk);
    }

    private void SetFate(Outstanding one, Fate fate)
    {
        if (one.Fate == Fate.InFlight) flightBytes -= one.Bytes;
        if (one.Fate == Fate.Lost) lostChunks--;
        one.Fate = fate;
        if (fate == Fate.InFlight) flightBytes += one.Bytes;
        if (fate == Fate.Lost) lostChunks++;
    }

    /// <summary>A chunk that has been sent, and that no cumulative TSN covers yet.</summary>
    private sealed class Outstanding(DataChunk chunk)
    {
        public DataChunk Chunk => chunk;

        public int Bytes => chunk.Payload.Length;

        public Fate Fate { get; set; }

        /// <summary>The place of its latest transmission among all.</summary>
        public long Order { get; set; }

        public TimeSpan Sent { get; set; }

        public bool IsRepeated { get; set; }
    }
}
