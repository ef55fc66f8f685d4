namespace Vivim.Chain.Pool;

/// <summary>
/// Tracks how many places each sender holds in a partition, and chooses which sender loses places in a shortage. Callers remove a queue
/// before changing it and add it back afterwards, so that finding the largest senders needs no scan.
/// </summary>
internal sealed class PoolSpace(PoolLimits limits)
{
    private readonly SortedSet<SenderQueue> byPlaces =
        new(Comparer<SenderQueue>.Create(static (a, b) => Compare(a.Places, b.Places, a, b)));
    private readonly SortedSet<SenderQueue> byParked =
        new(Comparer<SenderQueue>.Create(static (a, b) => Compare(a.ParkedPlaces, b.ParkedPlaces, a, b)));
    private int working;

    /// <summary>Places taken.</summary>
    public int Taken { get; private set; }

    /// <summary>Those of them that parked transactions take.</summary>
    public int Parked { get; private set; }

    /// <summary>Transactions that the next block could include.</summary>
    public int Ready { get; private set; }

    /// <summary>Registrations that follow their sender's committed nonce without a gap.</summary>
    public int Registrations { get; private set; }

    /// <summary>Whether any sender has something durable that the next block could include.</summary>
    public bool HasWork => working > 0;

    /// <summary>The senders, the one with the most places first.</summary>
    public IEnumerable<SenderQueue> Senders => byPlaces.Reverse();

    /// <summary>The sender with the most parked places; null where nothing is parked.</summary>
    public SenderQueue? MostParked => byParked.Max;

    /// <summary>Takes a queue out, for it to change.</summary>
    public void TakeOut(SenderQueue queue)
    {
        if (!byPlaces.Remove(queue)) return;
        byParked.Remove(queue);
        Count(queue, -1);
    }

    /// <summary>Puts a queue back as it is now; an empty one is gone.</summary>
    public void PutBack(SenderQueue queue)
    {
        if (queue.Count == 0) return;
        byPlaces.Add(queue);
        if (queue.ParkedPlaces > 0) byParked.Add(queue);
        Count(queue, +1);
    }

    /// <summary>How many places are missing for a transaction.</summary>
    public int Missing(int places, bool isParked)
    {
        var missing = Taken + places - limits.Places;
        return isParked ? Math.Max(missing, Parked + places - limits.ParkedPlaces) : missing;
    }

    /// <summary>Whether the partition holds more than it may, as it can after a restart with smaller limits.</summary>
    public bool IsOver => Taken > limits.Places;

    /// <summary>
    /// Chooses the sender with the most places to give up its last transactions for another sender's transaction. The giver must keep at
    /// least as many places as the other sender will have, so that it cannot take them back. All parked transactions are dropped before any
    /// ready one, so only ready places count when the new transaction is ready.
    /// </summary>
    /// <param name="sender">Who needs the places; null for a sender who has none yet.</param>
    /// <param name="places">How many it needs for its transaction.</param>
    /// <param name="missing">How many must become free.</param>
    /// <returns>
    /// The giver and how many of its last transactions to drop, counting only ready ones if the new transaction is ready. Null if no sender
    /// has enough.
    /// </returns>
    public (SenderQueue Queue, int Count)? GiverFor(SenderQueue? sender, int places, int missing, bool isParked)
    {
        if ((isParked ? byParked.Max : MostReady(missing)) is not { } giver) return null;
        var (end, stillMissing) = isParked ? (giver.Count, missing) : (giver.Ready, missing - Parked);
        var (freed, count) = (0, 0);
        while (freed < stillMissing && count < end) freed += giver[end - ++count].Places;
        var has = (isParked ? giver.ParkedPlaces : giver.ReadyPlaces) - freed;
        var wants = ((isParked ? sender?.ParkedPlaces : sender?.ReadyPlaces) ?? 0) + places;
        return freed >= stillMissing && has >= wants ? (giver, count) : null;
    }

    // Fewer than `missing` places are parked. So one of the `missing` largest senders has nothing parked, and no smaller sender has more
    // ready places.
    private SenderQueue? MostReady(int missing) =>
        byPlaces.Reverse().Take(missing)
            .MaxBy(queue => queue, Comparer<SenderQueue>.Create(static (a, b) => Compare(a.ReadyPlaces, b.ReadyPlaces, a, b)));

    private void Count(SenderQueue queue, int sign)
    {
        Taken += sign * queue.Places;
        Parked += sign * queue.ParkedPlaces;
        Ready += sign * queue.Ready;
        Registrations += sign * queue.Registrations;
        working += queue.HasWork ? sign : 0;
    }

    private static int Compare(int one, int other, SenderQueue a, SenderQueue b) =>
        one != other ? one.CompareTo(other) : SenderQueue.Compare(a.Sender, b.Sender);
}
