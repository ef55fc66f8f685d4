namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>Resets streams in both directions (RFC 6525), which is how a data channel closes.</summary>
/// <param name="firstNumber">This end's first TSN, where its requests begin to count.</param>
/// <param name="peerFirstNumber">The other end's.</param>
internal sealed class ResetCore(uint firstNumber, uint peerFirstNumber)
{
    private const int MaxStreams = 256;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly SortedSet<ushort> wanted = [];
    private uint nextNumber = firstNumber;
    private uint lastAnswered = unchecked(peerFirstNumber - 1);
    private ResetRequest? sent;

    /// <summary>When the request under way is to be repeated, or null.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>Whether the other end has answered all of this end's requests.</summary>
    public bool IsIdle => sent is null && wanted.Count == 0;

    /// <summary>Resets an outgoing stream, once all queued data is acknowledged.</summary>
    public void Request(ushort stream)
    {
        if (wanted.Count < MaxStreams) wanted.Add(stream);
    }

    /// <param name="hasAllData">Whether the request's last chunk has arrived. If not, the other end asks again.</param>
    public ResetResponse Answer(ResetRequest request, bool hasAllData)
    {
        lastAnswered = request.Number;
        return new ResetResponse(request.Number, hasAllData ? ResetResult.Performed : ResetResult.InProgress);
    }

    public void Receive(ResetResponse response)
    {
        if (response.Number != sent?.Number || response.Result == ResetResult.InProgress) return;
        sent = null;
        Deadline = null;
    }

    /// <summary>
    /// Writes the next request, or repeats the last. Some stacks perform a reset without waiting for data.
    /// </summary>
    public void Transmit(PacketWriter writer, SenderCore sender, TimeSpan now)
    {
        if (sent is null && wanted.Count > 0 && sender.BufferedBytes == 0)
        {
            sent = new ResetRequest(nextNumber++, lastAnswered, sender.LastTsn, [.. wanted]);
            wanted.Clear();
            Deadline = now;
        }

        if (sent is null || now < Deadline) return;
        Deadline = now + RetryInterval;
        writer.Add(sent);
    }
}
