using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Limits;

/// <summary>
/// The pace and the memory for content. Both are apart from those of other calls, so slow downloads never keep a transaction out.
/// A transfer may be as slow as it likes while memory is plentiful. When memory is scarce, the slowest transfers are ended.
/// Otherwise idle streams from a few dozen addresses would keep everybody else out. Thread-safe.
/// </summary>
internal sealed class ContentLimiter(LimitSettings settings, LimitTally tally, TimeProvider clock)
{
    /// <summary>A transfer counts as slow unless it moves as many bytes as it holds within this time.</summary>
    private static readonly TimeSpan Turnover = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly ReadingPace pace = new(settings.ContentBytesPerSecond, clock);
    private readonly BytesInFlight memory = new(settings.MaxContentBytesInFlight, clock);
    private readonly long scarceAboveBytes = settings.MaxContentBytesInFlight / 4 * 3;
    private readonly HashSet<Transfer> transfers = [];
    private readonly long begun = clock.GetTimestamp();

    private TimeSpan Now => clock.GetElapsedTime(begun);

    /// <summary>Waits for the address's turn, then charges work that is about to begin. Hanging up therefore skips no wait.</summary>
    public async ValueTask Pace(CallerAddress address, long bytes, CancellationToken cancellation)
    {
        await pace.Wait(address, cancellation);
        pace.Charge(address, bytes);
    }

    /// <summary>Charges work whose size was not known before.</summary>
    public void Charge(CallerAddress address, long bytes) => pace.Charge(address, bytes);

    /// <summary>Takes memory until the result is disposed.</summary>
    /// <param name="end">Ends the call. It is never called after the result was disposed.</param>
    /// <exception cref="CallRefusedException">ANSWERS_LIMITED: there was not enough in time.</exception>
    public async Task<Transfer> Take(CallerAddress address, long bytes, Action end, CancellationToken cancellation)
    {
        if (await memory.Take(address, bytes, cancellation) is not { } taken)
        {
            tally.Call(LimitRefusal.Answers.Reason.Name);
            throw LimitRefusal.Answers.ToException();
        }

        var transfer = new Transfer(this, address, taken, end);
        lock (gate) transfers.Add(transfer);
        return transfer;
    }

    /// <summary>Forgets paid debts, ends the waits that have lasted too long, and ends slow transfers if memory is scarce.</summary>
    public void Sweep()
    {
        pace.Sweep();
        memory.Sweep();
        lock (gate)
        {
            var (now, excess) = (Now, memory.Used - scarceAboveBytes);
            foreach (var slow in transfers.Where(transfer => transfer.SlowAt <= now).OrderBy(transfer => transfer.SlowAt))
            {
                if (excess <= 0) break;
                excess -= slow.Bytes;
                transfers.Remove(slow);
                tally.Call(LimitRefusal.Answers.Reason.Name);
                slow.End();
            }
        }
    }

    /// <summary>The memory of one upload or download.</summary>
    internal sealed class Transfer(ContentLimiter limiter, CallerAddress address, long bytes, Action end) : IDisposable
    {
        public long Bytes => bytes;

        public Action End => end;

        /// <summary>When the transfer begins to count as slow, unless it moves more bytes.</summary>
        public TimeSpan SlowAt { get; private set; } = limiter.Now + Turnover;

        /// <summary>Records progress. A fast start buys no later rest, and an earlier rest is soon forgiven.</summary>
        public void Moved(long movedBytes)
        {
            lock (limiter.gate)
            {
                var (earned, now) = (SlowAt + (Turnover * movedBytes / Math.Max(1, bytes)), limiter.Now);
                SlowAt = TimeSpan.FromTicks(Math.Clamp(earned.Ticks, (now - Turnover).Ticks, (now + Turnover).Ticks));
            }
        }

        public void Dispose()
        {
            lock (limiter.gate) limiter.transfers.Remove(this);
            limiter.memory.Give(address, bytes);
        }
    }
}
