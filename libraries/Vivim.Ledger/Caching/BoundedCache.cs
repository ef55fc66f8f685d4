using System.Diagnostics.CodeAnalysis;

namespace Vivim.Ledger.Caching;

/// <summary>
/// A cache in two generations. When the young one is full, it replaces the old one, so what is still in use survives.
/// Not thread-safe.
/// </summary>
/// <param name="capacity">The total weight of both generations.</param>
/// <param name="weigh">By default, each value weighs 1.</param>
public sealed class BoundedCache<TKey, TValue>(long capacity, IEqualityComparer<TKey>? comparer = null, Func<TValue, int>? weigh = null)
    where TKey : notnull
{
    private Dictionary<TKey, TValue> young = new(comparer);
    private Dictionary<TKey, TValue> old = new(comparer);

    /// <summary>The weight of all that was added to the young generation, even if it has been removed.</summary>
    private long youngWeight;

    /// <summary>Finds a value, and marks it as in use.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        if (young.TryGetValue(key, out value)) return true;
        if (!old.Remove(key, out value)) return false;
        Add(key, value);
        return true;
    }

    /// <summary>Adds or replaces a value.</summary>
    public void Add(TKey key, TValue value)
    {
        if (youngWeight >= capacity / 2) Rotate();
        young[key] = value;
        youngWeight += weigh?.Invoke(value) ?? 1;
    }

    /// <summary>Begins a new generation, and so drops what was not used since the last time.</summary>
    public void Rotate()
    {
        old = young;
        young = new Dictionary<TKey, TValue>(comparer);
        youngWeight = 0;
    }

    /// <summary>Removes a value, if it is there.</summary>
    public void Remove(TKey key)
    {
        young.Remove(key);
        old.Remove(key);
    }

    /// <summary>Removes all values.</summary>
    public void Clear()
    {
        young.Clear();
        old.Clear();
        youngWeight = 0;
    }
}
