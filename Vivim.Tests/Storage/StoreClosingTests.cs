using System.Collections;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

/// <summary>A stopping node may close a store while another thread is in the middle of a transaction.</summary>
public sealed class StoreClosingTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void The_state_store_finishes_a_write_before_it_closes()
    {
        var path = folder.PathOf("state.db");
        var store = new SqliteStateStore(path);

        using (var rows = new ClosingList<KeyValuePair<byte[], byte[]>>(store)) store.Replace(7, rows);

        using var reopened = new SqliteStateStore(path);
        Assert.Equal(7UL, reopened.Height);
    }

    [Fact]
    public void The_chain_store_finishes_a_commit_before_it_closes()
    {
        var path = folder.PathOf("chain.db");
        var store = new SqliteChainStore(path);

        using (var ids = new ClosingList<Hash256>(store)) store.Append(new BlockRecord(1, [1], [1], [], []), ids, [], null);

        using var reopened = new SqliteChainStore(path);
        Assert.Equal(1UL, reopened.Heights().Newest);
    }

    /// <summary>An empty list. When the store reads it, another thread closes the store.</summary>
    private sealed class ClosingList<T>(IDisposable store) : IReadOnlyList<T>, IDisposable
    {
        private readonly Thread closer = new(store.Dispose);

        public int Count
        {
            get
            {
                closer.Start();
                // A store that does not wait has closed by then.
                closer.Join(TimeSpan.FromMilliseconds(300));
                return 0;
            }
        }

        public T this[int index] => throw new ArgumentOutOfRangeException(nameof(index));

        public IEnumerator<T> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public void Dispose() => closer.Join();
    }
}
