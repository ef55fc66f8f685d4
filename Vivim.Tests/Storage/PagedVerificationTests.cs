using Microsoft.Data.Sqlite;
using Vivim.Ledger;
using Vivim.Ledger.State;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

/// <summary>Verifies chains and backups with a budget that no tree fits, on real files.</summary>
public sealed class PagedVerificationTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly string scratchFolder;

    public PagedVerificationTests() => scratchFolder = Directory.CreateDirectory(folder.PathOf("scratch")).FullName;

    public static TheoryData<string> Phases => ["MiB copied", "databases", "keys", "blocks"];

    public void Dispose() => folder.Dispose();

    [SeededProperty(cases: 5)]
    public void A_paged_verifier_has_the_root_of_one_in_memory_at_every_height(int seed)
    {
        using var source = new BackedUpChain(seed);
        source.Commit(15);
        using var scratch = new ScratchState(scratchFolder);
        var paged = new ChainVerifier(source.Chain.Genesis, scratch.Store, treeBudget: 0);
        var inMemory = new ChainVerifier(source.Chain.Genesis);

        for (var height = 1UL; source.Chain.Chain.Read(height) is { } record; height++)
        {
            paged.Add(record);
            inMemory.Add(record);
            Assert.Equal(inMemory.StateRoot, paged.StateRoot);
        }

        Assert.Equal(source.Chain.Ledger.Tip.StateRoot, paged.StateRoot);
        Assert.NotNull(scratch.Store.ReadPage(StateTree.RootPage));
    }

    [Fact]
    public void The_scratch_file_has_no_name_that_a_crash_could_leave()
    {
        using var scratch = new ScratchState(scratchFolder);

        scratch.Store.Write(1, new Dictionary<byte[], byte[]?> { [[1]] = [2] }, new Dictionary<long, byte[]?> { [1] = [3] });

        Assert.Equal([2], scratch.Store.Get([1]));
        Assert.Empty(Directory.GetFileSystemEntries(scratchFolder));
    }

    [Theory]
    [InlineData("", "61 6100 6101 62")]
    [InlineData("60ff", "61 6100 6101 62")]
    [InlineData("61", "6100 6101 62")]
    [InlineData("6100", "6101 62")]
    public void A_range_begins_right_after_its_key(string after, string expected)
    {
        using var scratch = new ScratchState(scratchFolder);
        var keys = "60 61 6100 6101 62".Split(' ').Select(Convert.FromHexString);
        scratch.Store.Write(1, keys.ToDictionary(key => key, byte[]? (_) => [1]), new Dictionary<long, byte[]?>());

        var start = Convert.FromHexString(after);
        var listed = scratch.Store.Range([0x61], start).Concat(scratch.Store.Range([0x62], start));

        Assert.Equal(expected, string.Join(' ', listed.Select(row => Convert.ToHexStringLower(row.Key))));
    }

    [Fact]
    public void Each_phase_of_a_verification_is_reported_to_its_end()
    {
        var left = new OrderedDictionary<string, long>();

        var verified = Verify((phase, done, total) => left[phase] = total - done);

        Assert.Equal(["MiB copied", "databases", "keys", "blocks"], left.Keys);
        Assert.All(left.Values, steps => Assert.Equal(0, steps));
        Assert.Equal(verified.Manifest.Height, verified.Executed);
    }

    [Theory]
    [MemberData(nameof(Phases))]
    public void A_verification_that_is_stopped_leaves_nothing(string stopAt)
    {
        using var stop = new CancellationTokenSource();

        Assert.Throws<OperationCanceledException>(() => Verify(Stop, stop.Token));

        Assert.Empty(Directory.GetFileSystemEntries(scratchFolder));

        void Stop(string phase, long done, long total)
        {
            if (phase == stopAt) stop.Cancel();
        }
    }

    /// <summary>A node deletes a backup that is called damaged.</summary>
    [Theory]
    [MemberData(nameof(Phases))]
    public void A_full_disk_is_no_flaw_of_the_backup(string fullAt)
    {
        var refused = Assert.Throws<BackupException>(() => Verify(Fill));

        Assert.Equal(BackupProblem.NoSpace, refused.Problem);
        Assert.Contains(scratchFolder, refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(scratchFolder));

        void Fill(string phase, long done, long total)
        {
            if (phase != fullAt) return;
            using var small = new SqliteConnection("Data Source=:memory:");
            small.Open();
            small.Execute("PRAGMA max_page_count = 1");
            small.Execute("CREATE TABLE more (id)");
        }
    }

    private RestoredBackup Verify(Action<string, long, long> report, CancellationToken cancellation = default)
    {
        using var source = new BackedUpChain(seed: 1);
        source.Commit(4);
        source.Flush(toEnd: true);
        source.Commit(2);
        var restore = new BackupRestore(BackupCheck.Chain, source.Chain.Genesis, report) { TreeBudget = 0 };
        return restore.Verify(source.Backup(cancellation: cancellation).Path, scratchFolder, cancellation);
    }
}
