using Vivim.Extensions;
using Vivim.Protocol;

namespace Vivim.Actors.Messaging;

/// <summary>
/// A queue with one lane per priority. In each round, a lane gets the number of turns in <see cref="Shares"/>.
/// An empty lane yields its turns to the other lanes.
/// An item in the highest lane waits for earlier items in that lane, plus at most <see cref="MostLowerTurns"/> lower-priority items per
/// round. No item starves. Each lane has its own limits, so flooding one lane causes no rejections in another. Not thread-safe.
/// </summary>
/// <param name="maxItems">The maximum number of items per lane.</param>
/// <param name="maxBytes">The maximum number of bytes per lane.</param>
[Deterministic]
internal sealed class PriorityLanes<T>(int maxItems, long maxBytes)
{
    /// <summary>The turns per round of each lane, highest priority first.</summary>
    private static readonly int[] Shares = [16, 4, 1];

    private readonly Queue<(T Item, int Size)>[] lanes = [.. Shares.Select(_ => new Queue<(T, int)>())];
    private readonly long[] bytes = new long[Shares.Length];
    private readonly int[] turns = [.. Shares];

    /// <summary>The maximum number of lower-priority items taken before the next highest-priority item.</summary>
    public static int MostLowerTurns => Shares[1..].Sum();

    public int Count => lanes.Sum(lane => lane.Count);

    /// <summary>Puts an item at the end of its lane.</summary>
    /// <returns>False if the lane is full and the item was not added.</returns>
    public bool TryAdd(MessagePriority priority, T item, int size)
    {
        var lane = (int)priority;
        if (lanes[lane].Count >= maxItems || bytes[lane] + size > maxBytes) return false;
        bytes[lane] += size;
        lanes[lane].Enqueue((item, size));
        return true;
    }

    /// <summary>Takes the item whose turn it is.</summary>
    /// <returns>False if all lanes are empty.</returns>
    public bool TryTake(out T item)
    {
        for (var round = 0; round < 2; round++)
        {
            for (var lane = 0; lane < lanes.Length; lane++)
            {
                if (turns[lane] == 0 || !lanes[lane].TryDequeue(out var taken)) continue;
                turns[lane]--;
                bytes[lane] -= taken.Size;
                item = taken.Item;
                return true;
            }

            Shares.CopyTo(turns, 0);
        }

        item = default!;
        return false;
    }
}
