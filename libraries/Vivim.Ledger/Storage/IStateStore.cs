namespace Vivim.Ledger.Storage;

/// <summary>
/// Holds the state's latest values as of one height. It may lag behind the chain. Newer values are kept in memory and in the chain store's
/// change sets. Once the hash tree has outgrown its memory budget, the store also holds its pages, as of the same height.
/// </summary>
public interface IStateStore
{
    /// <summary>The height whose values are held; null for a new store.</summary>
    ulong? Height { get; }

    /// <summary>Counts the keys, which reads a whole index.</summary>
    long CountKeys();

    /// <summary>A key's value at <see cref="Height"/>, or null.</summary>
    byte[]? Get(byte[] key);

    /// <summary>The key that hashes to a hash, or null.</summary>
    byte[]? FindKey(byte[] keyHash);

    /// <summary>Keys and values with a prefix after a key (exclusive), ascending.</summary>
    IEnumerable<KeyValuePair<byte[], byte[]>> Range(byte[] prefix, byte[] after);

    /// <summary>Keys and values whose key hashes are above a given one, ascending by hash: for rebuilding the tree.</summary>
    IReadOnlyList<KeyValuePair<byte[], byte[]>> ListByHash(byte[] afterHash, int limit);

    /// <summary>A page of the tree at <see cref="Height"/>, or null.</summary>
    byte[]? ReadPage(long id);

    /// <summary>Deletes all pages in one synced transaction, so that the tree is computed from the values again.</summary>
    void DeletePages();

    /// <summary>
    /// Replaces values and pages, and advances to <paramref name="height"/>, in one synced transaction. Null deletes.
    /// It may run on a different thread from the reads.
    /// </summary>
    void Write(ulong height, IReadOnlyDictionary<byte[], byte[]?> changes, IReadOnlyDictionary<long, byte[]?> pages);

    /// <summary>
    /// Replaces all values with the state at <paramref name="height"/> in one synced transaction. It reads the new rows one at a time.
    /// No pages remain.
    /// </summary>
    void Replace(ulong height, IEnumerable<KeyValuePair<byte[], byte[]>> rows);

    /// <summary>Forgets everything, in one transaction, synced: the store is as new.</summary>
    void Clear();
}
