namespace Vivim.Actors;

/// <summary>One page of entries from a <see cref="NumberedRing{T}"/>.</summary>
/// <param name="Next">The last sequence number examined. The next read continues after it.</param>
/// <param name="Lost">The number of entries, matching or not, that were dropped before they could be read.</param>
public sealed record RingPage<T>(IReadOnlyList<T> Entries, ulong Next, ulong Lost);

/// <summary>
/// A ring buffer whose entries are numbered from 1 without gaps. When the ring is full, each new entry replaces the oldest.
/// A reader that falls behind learns how many entries it missed. Not thread-safe.
/// </summary>
/// <param name="capacity">The number of entries to keep, at least 1.</param>
public sealed class NumberedRing<T>(int capacity)
{
    private readonly T[] ring = new T[capacity >= 1
        ? capacity
        : throw new ArgumentOutOfRangeException(nameof(capacity), capacity, "at least one entry is kept")];

    /// <summary>The number of the newest entry; 0 when there was none.</summary>
    public ulong Last { get; private set; }

    /// <summary>The number of the oldest entry that is kept; one above <see cref="Last"/> when there is none.</summary>
    public ulong Oldest => Last - Math.Min(Last, (ulong)ring.Length) + 1;

    /// <param name="make">Creates the entry from its sequence number.</param>
    public T Append(Func<ulong, T> make)
    {
        var entry = make(Last + 1);
        ring[Slot(++Last)] = entry;
        return entry;
    }

    /// <summary>Returns the matching entries after a sequence number, oldest first.</summary>
    /// <param name="after">The last sequence number that the reader has seen, capped at <see cref="Last"/>.</param>
    /// <param name="max">The maximum number of entries to return.</param>
    public RingPage<T> Read(ulong after, int max, Func<T, bool> wants)
    {
        var known = Math.Min(after, Last);
        var lost = Oldest > known + 1 ? Oldest - 1 - known : 0;
        var next = known + lost;
        var entries = new List<T>();
        while (next < Last && entries.Count < max)
        {
            var entry = ring[Slot(++next)];
            if (wants(entry)) entries.Add(entry);
        }

        return new RingPage<T>(entries, next, lost);
    }

    /// <summary>Returns the newest matching entries, oldest first. The next read continues after <see cref="Last"/>.</summary>
    /// <param name="count">The maximum number of entries to return.</param>
    public RingPage<T> Tail(int count, Func<T, bool> wants)
    {
        var entries = new List<T>();
        for (var sequence = Last; sequence >= Oldest && entries.Count < count; sequence--)
        {
            var entry = ring[Slot(sequence)];
            if (wants(entry)) entries.Add(entry);
        }

        entries.Reverse();
        return new RingPage<T>(entries, Last, 0);
    }

    private int Slot(ulong sequence) => (int)(sequence % (ulong)ring.Length);
}
