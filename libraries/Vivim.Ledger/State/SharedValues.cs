using System.Diagnostics.CodeAnalysis;
using Vivim.Ledger.Caching;

namespace Vivim.Ledger.State;

/// <summary>
/// Copies of state values that any thread may read, so that a call need not wait for the ledger to finish a block.
/// The ledger's thread adds them, and removes each before a block that changes it can be seen anywhere.
/// Once that block is stored, they return with their new values.
/// </summary>
public sealed class SharedValues
{
    /// <summary>A person takes five keys.</summary>
    private const int Capacity = 100_000;

    private readonly Lock gate = new();
    private readonly BoundedCache<byte[], byte[]?> values = new(Capacity, KeyComparer.Instance);
    private ulong latest;

    /// <summary>Runs a short read on the copies. It fails if the read asks for a value that has none.</summary>
    /// <param name="read">Must cope with absent values.</param>
    /// <param name="height">The height of the state that it has read.</param>
    public bool TryRead<T>(Func<IStateReader, T> read, [MaybeNullWhen(false)] out T result, out ulong height)
    {
        var copies = new CopyReader(values);
        lock (gate)
        {
            height = latest;
            result = read(copies);
        }

        return !copies.HasMissed;
    }

    /// <summary>Runs a read on the state after a height, and keeps what it has read. Only for the ledger's thread.</summary>
    internal T ReadAndKeep<T>(IStateReader state, ulong height, Func<IStateReader, T> read)
    {
        var recorder = new RecordingReader(state);
        var result = read(recorder);
        lock (gate)
        {
            latest = height;
            foreach (var (key, value) in recorder.Values) values.Add(key, value);
        }

        return result;
    }

    /// <summary>Removes the values that a final block changes. The others then hold at its height too.</summary>
    /// <returns>The keys that had a copy.</returns>
    internal List<byte[]> Advance(ulong height, IEnumerable<byte[]> changed)
    {
        lock (gate)
        {
            var outdated = changed.Where(key => values.TryGet(key, out _)).ToList();
            foreach (var key in outdated) values.Remove(key);
            latest = height;
            return outdated;
        }
    }

    /// <summary>Copies the new values of the keys that <see cref="Advance"/> has removed.</summary>
    internal void Renew(List<byte[]> keys, IReadOnlyDictionary<byte[], byte[]?> changes)
    {
        lock (gate)
        {
            foreach (var key in keys) values.Add(key, changes[key]);
        }
    }

    /// <summary>Removes all values, before the whole state is replaced.</summary>
    internal void Clear()
    {
        lock (gate) values.Clear();
    }

    private sealed class CopyReader(BoundedCache<byte[], byte[]?> values) : IStateReader
    {
        public bool HasMissed { get; private set; }

        public byte[]? Get(byte[] key)
        {
            HasMissed |= !values.TryGet(key, out var value);
            return value;
        }
    }

    private sealed class RecordingReader(IStateReader state) : IStateReader
    {
        public List<KeyValuePair<byte[], byte[]?>> Values { get; } = [];

        public byte[]? Get(byte[] key)
        {
            var value = state.Get(key);
            Values.Add(KeyValuePair.Create(key, value));
            return value;
        }
    }
}
