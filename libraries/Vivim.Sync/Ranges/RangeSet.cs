using Vivim.Protocol;

namespace Vivim.Sync.Ranges;

/// <summary>An element of a set that is reconciled by ranges.</summary>
/// <param name="Timestamp">Below <see cref="ulong.MaxValue"/>. Differences with close timestamps cost the least.</param>
public readonly record struct RangeItem(ulong Timestamp, Hash256 Id)
{
    /// <summary>By timestamp, and then by id.</summary>
    public static IComparer<RangeItem> Order { get; } = Comparer<RangeItem>.Create(static (one, other) =>
        one.Timestamp != other.Timestamp ? one.Timestamp.CompareTo(other.Timestamp) : one.Id.CompareTo(other.Id));
}

/// <summary>An immutable sorted set that sums the ids of any range in constant time.</summary>
public sealed class RangeSet
{
    /// <summary>A prefix sum for every item would almost double the memory.</summary>
    private const int Stride = 32;

    private readonly RangeItem[] items;
    private readonly IdSum[] prefixSums;

    /// <param name="sorted">In <see cref="RangeItem.Order"/>, without repeats. The set keeps the array.</param>
    public RangeSet(RangeItem[] sorted)
    {
        items = sorted;
        prefixSums = new IdSum[(items.Length / Stride) + 1];
        var sum = default(IdSum);
        for (var i = 0; i < items.Length; i++)
        {
            sum = sum.Add(items[i].Id);
            if ((i + 1) % Stride == 0) prefixSums[(i + 1) / Stride] = sum;
        }
    }

    /// <summary>The number of items.</summary>
    public int Count => items.Length;

    /// <summary>Depends only on the ids.</summary>
    public Hash256 Digest => Sum(0, Count).ToDigest(Count);

    /// <summary>The item at a position.</summary>
    public RangeItem this[int index] => items[index];

    /// <summary>Sorts items that have no repeats.</summary>
    public static RangeSet Of(IEnumerable<RangeItem> items)
    {
        var sorted = items.ToArray();
        Array.Sort(sorted, RangeItem.Order);
        return new RangeSet(sorted);
    }

    /// <summary>The position of an item, or a negative number if the set lacks it.</summary>
    public int IndexOf(RangeItem item) => Array.BinarySearch(items, item, RangeItem.Order);

    /// <summary>The number of items that sort before another.</summary>
    internal int CountBefore(RangeItem limit)
    {
        var index = IndexOf(limit);
        return index < 0 ? ~index : index;
    }

    /// <param name="upper">Exclusive.</param>
    internal IdSum Sum(int lower, int upper) => SumBefore(upper).Subtract(SumBefore(lower));

    private IdSum SumBefore(int index)
    {
        var sum = prefixSums[index / Stride];
        for (var i = index - (index % Stride); i < index; i++) sum = sum.Add(items[i].Id);
        return sum;
    }
}
