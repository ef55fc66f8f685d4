namespace Vivim.Ledger.State;

/// <summary>A bounded cache of values in two generations. When the young generation is full, it replaces the old generation.</summary>
internal sealed class ValueCache(int capacity)
{
    private Dictionary<byte[], byte[]?> young = new(KeyComparer.Instance);
    private Dictionary<byte[], byte[]?> old = new(KeyComparer.Instance);

    public bool TryGet(byte[] key, out byte[]? value)
    {
        if (young.TryGetValue(key, out value)) return true;
        if (!old.Remove(key, out value)) return false;
        Add(key, value);
        return true;
    }

    public void Add(byte[] key, byte[]? value)
    {
        if (young.Count >= capacity / 2) (old, young) = (young, new Dictionary<byte[], byte[]?>(KeyComparer.Instance));
        young[key] = value;
    }

    public void Remove(byte[] key)
    {
        young.Remove(key);
        old.Remove(key);
    }
}
