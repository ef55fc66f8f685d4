using Vivim.Actors.Sharding;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>
/// Judges whether a partition still admits transactions. A pure core, whose times come from any monotonic clock.
/// The causes lie outside the partition, in the chain, the verifiers or the load, so a restart would not help.
/// </summary>
internal sealed class PoolHealth
{
    private readonly FailureStreak turnedAway = new(minCount: 3, memory: TimeSpan.FromMinutes(1));

    /// <summary>Notes the pool's verdict. A refusal that the sender has caused says nothing about the pool.</summary>
    /// <param name="isNew">Whether the transaction took a place. A full pool still acknowledges those that it holds.</param>
    public void Note(TimeSpan now, bool isNew, Refusal? refusal)
    {
        if (refusal is { Reason: RefusalReason.PoolFull }) turnedAway.Add(now, refusal.Message);
        else if (refusal is null && isNew) turnedAway.Reset();
    }

    /// <summary>Notes a request that the partition could not check.</summary>
    public void NoteFailure(TimeSpan now, string cause) => turnedAway.Add(now, cause);

    /// <summary>Forgets all failures, as while the node catches up.</summary>
    public void Reset() => turnedAway.Reset();

    /// <returns>Null if the partition admits transactions, or gets no valid ones.</returns>
    public EntityFault? FindFault(TimeSpan now) => turnedAway.IsFault(now)
        ? new(EntityHealth.Degraded, $"it has turned away the last {turnedAway.Count} submissions: {turnedAway.Cause}")
        : null;
}
