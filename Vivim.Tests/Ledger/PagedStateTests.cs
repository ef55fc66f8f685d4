using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Proofs;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Ledger;

public sealed class PagedStateTests
{
    private const long Budget = 64 << 10;

    [SeededProperty(cases: 6)]
    public void A_paged_state_equals_one_in_memory_through_growth_shrinkage_flushes_and_crashes(int seed)
    {
        using var folder = new TemporaryFolder();
        using var store = new SqliteStateStore(folder.PathOf("state.db"));
        var random = new System.Random(seed);
        var depth = (uint)random.Next(1, 4);
        var budget = random.Next(2) * Budget;
        var expected = new LedgerState();
        var paged = new LedgerState(store, minHistory: depth, treeBudget: budget);
        var blocks = new List<Dictionary<byte[], byte[]?>>();
        LedgerState.Flush? flush = null;
        var wasPaged = false;
        for (var height = 0UL; height < 60; height++)
        {
            // The state grows beyond 1,024 keys and shrinks again, so pages split and merge on two levels.
            blocks.Add(RandomChanges(random, height > 0 && random.Next(2) == 0 ? 3 : 500, deletes: height < 25 ? 0.1 : 0.98));
            Assert.Equal(expected.Apply(height, blocks[^1]), paged.Apply(height, blocks[^1]));
            AssertSame(expected, paged, random);
            if (flush is not null && random.Next(2) == 0)
            {
                store.Write(flush.Height, flush.Changes, flush.Pages);
                AssertSame(expected, paged, random);
                paged.CompleteFlush();
                flush = null;
                wasPaged |= store.ReadPage(StateTree.RootPage) is not null;
            }

            if (random.Next(2) == 0) flush ??= paged.BeginFlush();
            if (store.Height is not { } stored || random.Next(8) > 0) continue;
            flush = null;
            paged = new LedgerState(store, minHistory: depth, treeBudget: budget);
            for (var lost = stored + 1; lost <= height; lost++) paged.Apply(lost, blocks[(int)lost]);
        }

        Assert.True(wasPaged);
    }

    [Fact]
    public void A_tree_within_its_budget_stores_no_pages()
    {
        var store = Fill(300, out var root);
        var state = new LedgerState(store, treeBudget: Budget);
        Assert.False(state.FlushIsDue);
        Flush(state, store);
        Assert.Equal(root, state.Root);
        Assert.Empty(store.Pages);
    }

    [Fact]
    public void A_files_tree_is_paged_returns_to_memory_and_loses_its_pages_with_its_values()
    {
        using var folder = new TemporaryFolder();
        var path = folder.PathOf("state.db");
        Hash256 root;
        using (var store = new SqliteStateStore(path))
        {
            var state = new LedgerState(store);
            root = state.Apply(0, Create(Enumerable.Range(0, 2_000)));
            Flush(state, store);
        }

        using (var store = new SqliteStateStore(path)) Assert.Equal(root, new LedgerState(store, treeBudget: Budget).Root);

        using var paged = new SqliteStateStore(path);
        Assert.InRange(new LedgerState(paged, treeBudget: Budget).TreeBytes, 1, 4_096);
        Assert.Equal(root, new LedgerState(paged).Root);
        new LedgerState(paged, treeBudget: Budget).Prove(0, KeyOf(1)).Verify(root);
        paged.Replace(7, [new([1], [1])]);
        Assert.Equal(1, new LedgerState(paged).KeyCount);
    }

    [Fact]
    public void Memory_stays_near_the_budget_under_writes_and_under_proofs()
    {
        var store = new MemoryStateStore();
        var state = new LedgerState(store, historyBudget: 0, treeBudget: 4 * Budget);
        for (var height = 0; height < 1_000; height++)
        {
            state.Apply((ulong)height, Create(Enumerable.Range(10 * height, 10)));
            if (state.FlushIsDue) Flush(state, store);
            Assert.InRange(state.TreeBytes, 0, 5 * Budget);
        }

        for (var number = 0; number < 1_000; number++)
        {
            state.Prove(state.Height, KeyOf(number)).Verify(state.Root);
            Assert.InRange(state.TreeBytes, 0, 5 * Budget);
        }
    }

    [Fact]
    public void A_paged_state_starts_from_its_root_page_alone()
    {
        var store = Fill(5_000, out var root);
        Assert.Equal(root, new LedgerState(store, treeBudget: Budget).Root);
        var restarted = new LedgerState(store, treeBudget: 10 * Budget);
        Assert.Equal((root, 5_000), (restarted.Root, restarted.KeyCount));
        Assert.InRange(restarted.TreeBytes, 1, 4_096);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_rebuild_that_was_interrupted_begins_again(int writes)
    {
        var store = Fill(21_000, out var root);
        store.BeforeWrite = () => _ = writes-- > 0 ? 0 : throw new IOException("the power is off");
        Assert.Throws<IOException>(() => new LedgerState(store, treeBudget: Budget));
        Assert.NotEmpty(store.Pages);
        store.BeforeWrite = null;
        var state = new LedgerState(store, treeBudget: Budget);
        Assert.Equal(root, state.Root);
        for (var number = 0; number < 21_000; number += 50) state.Prove(0, KeyOf(number)).Verify(root);
    }

    [Fact]
    public void A_cancelled_rebuild_leaves_no_pages_after_a_start_with_enough_memory()
    {
        var store = Fill(21_000, out var root);
        using var stop = new CancellationTokenSource();
        store.BeforeWrite = stop.Cancel;
        Assert.Throws<OperationCanceledException>(
            () => new LedgerState(store, treeBudget: Budget, cancellationToken: stop.Token));
        Assert.NotEmpty(store.Pages);

        Assert.Equal(root, new LedgerState(store).Root);
        Assert.Empty(store.Pages);
    }

    [Fact]
    public void Deleting_all_keys_leaves_only_the_root_page()
    {
        var store = Fill(5_000, out _);
        var state = new LedgerState(store, treeBudget: Budget);
        foreach (var numbers in Enumerable.Range(0, 5_000).Chunk(700))
        {
            state.Apply(state.Height + 1, numbers.ToDictionary(KeyOf, _ => (byte[]?)null, KeyComparer.Instance));
            Flush(state, store);
        }

        Assert.Equal([StateTree.RootPage], store.Pages.Keys);
        Assert.Equal(Jellyfish.Placeholder, new LedgerState(store).Root);
    }

    [Fact]
    public void Keys_that_share_most_of_their_hash_stay_in_one_page()
    {
        var pages = new Dictionary<long, byte[]?>();
        var tree = new StateTree(pages.GetValueOrDefault);
        var keys = Enumerable.Range(0, 200).Select(last => new Hash256([.. new byte[31], (byte)last])).ToList();
        var root = tree.Commit(1, keys.ConvertAll(key => new LeafChange(key, key)));
        foreach (var (id, page) in tree.TakePages()) pages[id] = page;
        var opened = new StateTree(pages.GetValueOrDefault);
        opened.Open(1);
        Assert.Equal((root, 1), (opened.Root, pages.Count));
        Assert.All(keys, key => Assert.Equal(tree.Find(1, key)!.Siblings, opened.Find(1, key)!.Siblings));
    }

    [Theory]
    [InlineData("missing", "it is missing")]
    [InlineData("swapped", "the hash that its parent states")]
    [InlineData("cut", "is unusable")]
    public void A_wrong_page_is_named(string damage, string expected)
    {
        var store = Fill(1_000, out _);
        _ = new LedgerState(store, treeBudget: Budget);
        var ids = store.Pages.Keys.Order().TakeLast(2).ToList();
        if (damage == "missing") store.Pages.Remove(ids[0]);
        else store.Pages[ids[0]] = damage == "cut" ? store.Pages[ids[0]][..^1] : store.Pages[ids[1]];
        var state = new LedgerState(store, treeBudget: Budget);
        var error = Assert.Throws<InvalidDataException>(() => state.Apply(1, Create(Enumerable.Range(0, 1_000))));
        Assert.StartsWith($"page {ids[0]} of the state's tree", error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static void AssertSame(LedgerState expected, LedgerState paged, System.Random random)
    {
        Assert.Equal(expected.KeyCount, paged.KeyCount);
        for (var height = Math.Max(paged.OldestHeight, paged.Height - Math.Min(paged.Height, 3)); height <= paged.Height; height++)
        {
            for (var i = 0; i < 8; i++)
            {
                var key = KeyOf(random.Next(2_000));
                Assert.Equal(expected.GetAt(height, key), paged.GetAt(height, key));
                Assert.Equal(Encode(expected.Prove(height, key)), Encode(paged.Prove(height, key)));
            }
        }
    }

    private static byte[] Encode(StateProof proof)
    {
        var writer = new CanonicalWriter();
        proof.Encode(writer);
        return writer.ToArray();
    }

    private static Dictionary<byte[], byte[]?> RandomChanges(System.Random random, int count, double deletes)
    {
        var changes = new Dictionary<byte[], byte[]?>(KeyComparer.Instance);
        for (var i = 0; i < count; i++)
        {
            changes[KeyOf(random.Next(2_000))] = random.NextDouble() < deletes ? null : [(byte)random.Next(3)];
        }

        return changes;
    }

    /// <summary>A store as a release without paging leaves it.</summary>
    private static MemoryStateStore Fill(int keys, out Hash256 root)
    {
        var store = new MemoryStateStore();
        var state = new LedgerState(store);
        root = state.Apply(0, Create(Enumerable.Range(0, keys)));
        Flush(state, store);
        return store;
    }

    private static void Flush(LedgerState state, IStateStore store)
    {
        var flush = state.BeginFlush()!;
        store.Write(flush.Height, flush.Changes, flush.Pages);
        state.CompleteFlush();
    }

    private static Dictionary<byte[], byte[]?> Create(IEnumerable<int> numbers) =>
        numbers.ToDictionary(KeyOf, byte[]? (_) => [1], KeyComparer.Instance);

    private static byte[] KeyOf(int number) => BitConverter.GetBytes(number);
}
