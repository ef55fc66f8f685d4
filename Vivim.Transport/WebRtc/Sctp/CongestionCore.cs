namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>The congestion window and the retransmission timeout (RFC 9260, sections 7.2 and 6.3).</summary>
internal sealed class CongestionCore
{
    private const int Mtu = PacketWriter.MaxPayloadBytes;

    /// <summary>
    /// What the timeout allows beyond the round trip, since the other end may delay a SACK this long.
    /// </summary>
    private static readonly TimeSpan MinMargin = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(3);

    private int threshold = int.MaxValue;
    private int credit;
    private TimeSpan? roundTrip;
    private TimeSpan variation;
    private TimeSpan baseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The bytes that may be in flight.</summary>
    public int Window { get; private set; } = 4 * Mtu;

    /// <summary>How long to wait for a SACK before sending again.</summary>
    public TimeSpan Timeout { get; private set; } = TimeSpan.FromSeconds(1);

    public void NoteRoundTrip(TimeSpan sample)
    {
        variation = roundTrip is { } known ? ((3 * variation) + (known - sample).Duration()) / 4 : sample / 2;
        roundTrip = ((7 * (roundTrip ?? sample)) + sample) / 8;
        baseTimeout = roundTrip.Value + (4 * variation > MinMargin ? 4 * variation : MinMargin);
    }

    /// <summary>Ends the backoff, since the path delivers again.</summary>
    public void NoteProgress() => Timeout = baseTimeout;

    /// <summary>Grows the window for bytes that were acknowledged while it was full.</summary>
    public void Grow(int bytes)
    {
        if (Window <= threshold)
        {
            Window += Math.Min(bytes, 2 * Mtu);
            return;
        }

        credit += bytes;
        if (credit < Window) return;
        credit -= Window;
        Window += Mtu;
    }

    /// <summary>Halves the window. Call it once for all losses of one round trip.</summary>
    public void NoteLoss()
    {
        threshold = Math.Max(Window / 2, 4 * Mtu);
        Window = Math.Min(Window, threshold);
        credit = 0;
    }

    public void NoteTimeout()
    {
        NoteLoss();
        Window = Mtu;
        if (Timeout < MaxBackoff) Timeout *= 2;
    }

    /// <summary>An old window says little about the path, so it halves for each timeout without data.</summary>
    public void NoteIdle(TimeSpan idle)
    {
        for (; idle >= Timeout && Window > 4 * Mtu; idle -= Timeout) Window = Math.Max(Window / 2, 4 * Mtu);
    }
}
