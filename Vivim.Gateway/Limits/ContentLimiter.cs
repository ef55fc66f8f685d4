using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Limits;

/// <summary>
/// The pace and the memory for content. Both are apart from those of other calls, so slow downloads never keep a transaction out.
/// A transfer may be as slow as it likes until an address without any transfer has to wait for memory. Then slow transfers make room.
/// Otherwise idle streams from a few dozen addresses would keep everybody else out. Thread-safe.
/// </summary>
internal sealed class ContentLimiter(LimitSettings settings, LimitTally tally, TimeProvider clock)
{
    /// <summary>A transfer counts as slow unless it moves as many bytes as it holds within this time.</summary>
    private static readonly TimeSpan Turnover = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly ReadingPace pace = new(settings.ContentBytesPerSecond, clock);
    private readonly BytesInFlight memory = new(settings.MaxContentBytesInFlight, clock);
    private readonly HashSet<Transfer> transfers = [];
    private readonly HashSet<Transfer> waiting = [];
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
        var transfer = new Transfer(this, address, end) { Bytes = bytes };
        lock (gate) waiting.Add(transfer);
        try
        {
            if (await memory.Take(address, bytes, cancellation) is { } taken) return Begin(transfer, taken);
        }
        finally
        {
            lock (gate) waiting.Remove(transfer);
        }

        tally.Call(LimitRefusal.Answers.Reason.Name);
        throw LimitRefusal.Answers.ToException();
    }

    /// <summary>Forgets paid debts, ends the waits that have lasted too long, and makes room for newcomers.</summary>
    public void Sweep()
    {
        pace.Sweep();
        memory.Sweep();
        lock (gate) MakeRoom();
    }

    private Transfer Begin(Transfer transfer, long bytes)
    {
        lock (gate)
        {
            (transfer.Bytes, transfer.SlowAt) = (bytes, Now + Turnover);
            transfers.Add(transfer);
            return transfer;
        }
    }

    /// <summary>
    /// Frees one transfer's memory for each waiting address that holds none. The address that holds the most gives first.
    /// </summary>
    private void MakeRoom()
    {
        var held = transfers.AggregateBy(transfer => transfer.Address, 0L, (sum, transfer) => sum + transfer.Bytes).ToDictionary();
        var needed = waiting.Where(waiter => !held.ContainsKey(waiter.Address)).DistinctBy(waiter => waiter.Address)
            .Sum(waiter => waiter.Bytes);
        var slow = transfers.Where(transfer => transfer.SlowAt <= Now);
        foreach (var transfer in slow.OrderByDescending(transfer => held[transfer.Address]).ThenBy(transfer => transfer.SlowAt).ToList())
        {
            if (needed <= 0) break;
            needed -= transfer.Bytes;
            transfers.Remove(transfer);
            tally.Call(LimitRefusal.Answers.Reason.Name);
            transfer.End();
        }
    }

    /// <summary>The memory of one upload or download.</summary>
    internal sealed class Transfer(ContentLimiter limiter, CallerAddress address, Action end) : IDisposable
    {
        /// <summary>Without the person, or many identities could end the transfers of other addresses.</summary>
        public CallerAddress Address => address.Network;

        public Action End => end;

        public long Bytes { get; set; }

        /// <summary>When the transfer begins to count as slow, unless it moves more bytes.</summary>
        public TimeSpan SlowAt { get; set; }

        /// <summary>Records progress. A fast start buys no later rest, and an earlier rest is soon forgiven.</summary>
        public void Moved(long movedBytes)
        {
            lock (limiter.gate)
            {
                var (earned, now) = (SlowAt + (Turnover * movedBytes / Math.Max(1, Bytes)), limiter.Now);
                SlowAt = TimeSpan.FromTicks(Math.Clamp(earned.Ticks, (now - Turnover).Ticks, (now + Turnover).Ticks));
            }
        }

        public void Dispose()
        {
            lock (limiter.gate) limiter.transfers.Remove(this);
            limiter.memory.Give(address, Bytes);
        }
    }
}
