using Vivim.Actors.Sharding;

namespace Vivim.Chain.BlockMakers;

/// <summary>
/// Judges whether a block maker delivers its blocks within their rounds. A pure core, whose times come from any monotonic clock.
/// It waits only for the pool, the ledger and the journal, so a restart would not help.
/// </summary>
internal sealed class BlockMakerHealth
{
    // On an idle chain, a validator's turns are minutes apart.
    private readonly FailureStreak missed = new(minCount: 3, memory: TimeSpan.FromMinutes(15));

    /// <summary>Notes a request for a block that has ended.</summary>
    /// <param name="elapsed">The time from the request to the answer.</param>
    /// <param name="limit">How long the other validators wait for the proposal.</param>
    /// <param name="failure">Null if the block was made, or its height was decided meanwhile.</param>
    public void Note(TimeSpan now, TimeSpan elapsed, TimeSpan limit, string? failure)
    {
        if (failure is not null)
        {
            missed.Add(now, $"the last block could not be made: {failure}");
        }
        else if (elapsed > limit)
        {
            missed.Add(
                now,
                $"the last block took {elapsed.TotalMilliseconds:N0} ms, and a round waits {limit.TotalMilliseconds:N0} ms: "
                + "the ledger or the journal is slow");
        }
        else
        {
            missed.Reset();
        }
    }

    /// <summary>Forgets all missed rounds, as while the node catches up.</summary>
    public void Reset() => missed.Reset();

    /// <returns>Null if the block maker keeps its rounds, or has none.</returns>
    public EntityFault? FindFault(TimeSpan now) =>
        missed.IsFault(now) ? new(EntityHealth.Degraded, $"it has missed its last {missed.Count} rounds: {missed.Cause}") : null;
}
