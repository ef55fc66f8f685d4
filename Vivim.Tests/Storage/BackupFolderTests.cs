using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using Vivim.Ledger.State;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

/// <summary>What is a backup and what is not, on real files.</summary>
public sealed class BackupFolderTests
{
    private static readonly string[] Files = ["manifest.json", "manifest.sha256", "genesis", "chain.db", "state.db", "journal-pool.db"];

    public static TheoryData<string> EachFile => [.. Files];

    [SeededProperty(cases: 15)]
    public void Taken_at_any_moment_of_flushes_and_commits_it_restores_to_that_height_and_root(int seed)
    {
        var random = new System.Random(seed);
        var isPaged = random.Next(2) == 0;
        using var chain = new BackedUpChain(seed, treeBudget: isPaged ? 0 : LedgerState.DefaultTreeBudget);
        for (var i = 0; i < 4; i++)
        {
            chain.Commit(random.Next(1, 4));
            if (random.Next(2) == 0) chain.Flush(toEnd: random.Next(2) == 0);
            var tip = chain.Chain.Ledger.Tip;

            // What comes after the moment, and deletes what the moment needs, does not count.
            var backup = chain.Backup(meanwhile: () =>
            {
                chain.Commit(random.Next(3));
                chain.Flush(toEnd: true);
            });

            var restored = chain.Verify(backup.Path);
            Assert.Equal(
                (tip.Height, tip.StateRoot.ToString(), tip.Height),
                (restored.Manifest.Height, restored.Manifest.StateRoot, restored.Executed));
        }

        using var store = new SqliteStateStore(chain.PathOf("state.db"));
        Assert.Equal(isPaged, store.ReadPage(StateTree.RootPage) is not null);
    }

    [Theory]
    [MemberData(nameof(EachFile))]
    public void A_changed_byte_anywhere_in_a_file_is_refused_and_the_file_named(string file)
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(3);
        var path = Path.Combine(chain.Backup().Path, file);
        var good = File.ReadAllBytes(path);
        var random = new System.Random(1);
        foreach (var at in new[] { 0, good.Length - 1 }.Concat(Enumerable.Range(0, 20).Select(_ => random.Next(good.Length))))
        {
            var bad = good.ToArray();
            bad[at] ^= 1;
            File.WriteAllBytes(path, bad);
            var refused = Refused(chain);
            Assert.Equal(BackupProblem.BackupDamaged, refused.Problem);
            Assert.Contains(
                file.StartsWith("manifest", StringComparison.Ordinal) ? "manifest.json" : file, refused.Message, StringComparison.Ordinal);
            Assert.Contains("use another backup", refused.Message, StringComparison.Ordinal);
        }

        File.WriteAllBytes(path, good);
        chain.Verify(chain.Directory.List()[0].Path);
    }

    [Theory]
    [MemberData(nameof(EachFile))]
    public void What_is_cut_short_or_lacks_a_file_is_refused_and_the_file_named(string file)
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(2);
        var backup = chain.Backup().Path;
        var path = Path.Combine(backup, file);
        var good = File.ReadAllBytes(path);
        foreach (var length in new[] { 0, good.Length / 2, good.Length - 1 })
        {
            File.WriteAllBytes(path, good[..length]);
            Assert.Equal(BackupProblem.BackupDamaged, Assert.Throws<BackupException>(() => chain.Verify(backup)).Problem);
        }

        File.Delete(path);
        var refused = Assert.Throws<BackupException>(() => chain.Verify(backup));
        Assert.Equal(BackupProblem.BackupIncomplete, refused.Problem);
        Assert.Contains(path, refused.Message, StringComparison.Ordinal);
        Assert.Empty(chain.Directory.List());
    }

    [Fact]
    public void A_signers_row_or_a_key_is_never_restored_whatever_a_manifest_says()
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(2);
        var backup = chain.Backup(addTable: "signer").Path;
        var refused = Assert.Throws<BackupException>(() => chain.Verify(backup));
        Assert.Equal(BackupProblem.BackupForbidden, refused.Problem);
        Assert.Contains("signers' rows", refused.Message, StringComparison.Ordinal);

        foreach (var forbidden in new[] { "signer.db", "validator.key", "admissions.db", "../ai.export.db" })
        {
            File.WriteAllText(Path.Combine(backup, forbidden), "x");
            Assert.Equal(BackupProblem.BackupForbidden, Assert.Throws<BackupException>(() => chain.Verify(backup)).Problem);
            Forge(backup, manifest => manifest with
            {
                Files = [.. manifest.Files, new BackupFile(forbidden, 1, Convert.ToHexStringLower(SHA256.HashData("x"u8)))],
            });
            Assert.Equal(BackupProblem.BackupForbidden, Assert.Throws<BackupException>(() => chain.Verify(backup)).Problem);
            File.Delete(Path.Combine(backup, forbidden));
        }
    }

    [Fact]
    public void A_manifest_that_states_another_chain_than_the_files_hold_is_refused()
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(3);
        var backup = chain.Backup().Path;
        var good = chain.Directory.List()[0].Manifest;
        foreach (var wrong in new[]
        {
            good with { Height = 2 }, good with { StateRoot = good.BlockId }, good with { BlockId = good.StateRoot },
            good with { ChainId = "another" },
        })
        {
            Forge(backup, _ => wrong);
            Assert.Equal(
                BackupProblem.BackupMismatch, Assert.Throws<BackupException>(() => chain.Verify(backup, BackupCheck.Restore)).Problem);
        }

        Forge(backup, _ => good with { Format = BackupManifest.CurrentFormat + 1 });
        Assert.Equal(BackupProblem.BackupFormatUnknown, Assert.Throws<BackupException>(() => chain.Verify(backup)).Problem);
        Forge(backup, _ => good);
        Assert.Equal(3UL, chain.Verify(backup).Executed);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_state_that_no_execution_gives_is_found_though_its_hashes_are_right(bool isPaged)
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(3);
        chain.Flush(toEnd: true);
        if (isPaged)
        {
            using var store = new SqliteStateStore(chain.PathOf("state.db"));
            _ = new LedgerState(store, treeBudget: 0);
        }

        // What a node whose disk or memory has gone wrong would back up: one value of its state is not what the blocks make.
        using (var state = new Microsoft.Data.Sqlite.SqliteConnection(SqliteDatabase.ConnectionString(chain.PathOf("state.db"))))
        {
            state.Open();
            using var spoil = state.CreateCommand();
            spoil.CommandText = "UPDATE state SET value = x'00' WHERE key = (SELECT max(key) FROM state)";
            Assert.Equal(1, spoil.ExecuteNonQuery());
        }

        var backup = chain.Backup().Path;
        Assert.Equal(BackupProblem.BackupMismatch, Assert.Throws<BackupException>(() => chain.Verify(backup, BackupCheck.Restore)).Problem);
    }

    /// <summary>It would run in the node that is started from the backup, at each block.</summary>
    [Theory]
    [InlineData(true, BackupProblem.BackupForbidden, "chain.db: it has the trigger evil, which this program has not made")]
    [InlineData(false, BackupProblem.BackupDamaged, "chain.db is damaged: its page 1 is not as it was written")]
    public void A_trigger_in_a_database_is_found_though_its_hashes_are_right(bool withChecksums, BackupProblem problem, string sentence)
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(3);
        var backup = chain.Backup().Path;
        var file = Path.Combine(backup, "chain.db");
        using (var database = new Microsoft.Data.Sqlite.SqliteConnection(
            withChecksums ? SqliteDatabase.ConnectionString(file) : $"Data Source={file};Pooling=False"))
        {
            database.Open();
            using var add = database.CreateCommand();
            add.CommandText =
                "CREATE TRIGGER evil AFTER INSERT ON blocks "
                + "BEGIN UPDATE blocks SET events = zeroblob(length(events)) WHERE height = new.height; END";
            add.ExecuteNonQuery();
        }

        var changed =
            new BackupFile("chain.db", new FileInfo(file).Length, Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file))));
        Forge(backup, manifest => manifest with { Files = [.. manifest.Files.Select(one => one.Name == changed.Name ? changed : one)] });

        var refused = Assert.Throws<BackupException>(() => chain.Verify(backup, BackupCheck.Restore));
        Assert.Equal(problem, refused.Problem);
        Assert.Contains(sentence, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_backup_of_another_network_is_refused()
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(1);
        var other = chain.Chain.Genesis with { Time = chain.Chain.Genesis.Time + 1 };
        var refused = Assert.Throws<BackupException>(() =>
            new BackupRestore(BackupCheck.Chain, other).Verify(chain.Backup().Path, chain.PathOf(""), CancellationToken.None));
        Assert.Equal(BackupProblem.WrongNetwork, refused.Problem);
    }

    [Fact]
    public void Nothing_is_restored_over_what_is_there_and_nothing_half_is_left()
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(2);
        var backup = chain.Backup().Path;
        var restore = new BackupRestore(BackupCheck.Restore);
        var target = chain.PathOf("target");
        Directory.CreateDirectory(target);
        File.WriteAllText(Path.Combine(target, "LOCK"), "");
        var refused = Assert.Throws<BackupException>(() => restore.Restore(backup, target));
        Assert.Equal(BackupProblem.TargetNotEmpty, refused.Problem);
        Assert.Contains("a node's data folder", refused.Message, StringComparison.Ordinal);
        Assert.Equal(["LOCK"], Directory.GetFileSystemEntries(target).Select(Path.GetFileName));

        File.Delete(Path.Combine(target, "LOCK"));
        restore.Restore(backup, target);
        Assert.Equal(
            ["chain.db", "genesis", "journal-pool.db", "restore-id", "restored.json", "state.db"],
            Directory.GetFileSystemEntries(target).Select(Path.GetFileName).Order());

        File.WriteAllBytes(Path.Combine(backup, "chain.db"), [1]);
        Assert.Throws<BackupException>(() => restore.Restore(backup, chain.PathOf("second")));
        Assert.DoesNotContain(Directory.GetDirectories(chain.PathOf("")), path => path.Contains("second", StringComparison.Ordinal));
    }

    [Fact]
    public void A_full_disk_and_a_directory_that_is_none_are_told_and_leave_nothing()
    {
        using var full = new BackedUpChain(1, spaceLeft: _ => 70 << 20);
        full.Commit(2);
        var refused = Assert.Throws<BackupException>(() =>
            full.Backup(meanwhile: () =>
                full.Run(
                    "INSERT INTO journal (created, deleted, persistence_id, sequence_number, message) "
                    + "VALUES (0, 0, 'p', 1, zeroblob(30000000))")));
        Assert.Equal(BackupProblem.NoSpace, refused.Problem);
        Assert.Contains("MiB are left", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(full.Directory.Path));

        File.WriteAllText(full.PathOf("file"), "");
        var nowhere = new BackupDirectory(full.PathOf("file/backups"), "c", "n");
        Assert.Equal(BackupProblem.FolderUnusable, Assert.Throws<BackupException>(nowhere.RequireWritable).Problem);
    }

    /// <summary>Other nodes may write into the same directory.</summary>
    [Fact]
    public void A_link_in_the_directory_leads_no_write_to_a_file_elsewhere()
    {
        using var chain = new BackedUpChain(1);
        var key = chain.PathOf("validator.key");
        File.WriteAllText(key, "key");
        var directory = new BackupDirectory(chain.PathOf("shared"), "c", "n");
        directory.RequireWritable();
        File.CreateSymbolicLink(Path.Combine(directory.Path, ".c-n-probe"), key);
        directory.RequireWritable();
        Assert.Equal("key", File.ReadAllText(key));
        Assert.Single(Directory.GetFileSystemEntries(directory.Path));
    }

    [Theory]
    [InlineData(UnixFileMode.GroupWrite)]
    [InlineData(UnixFileMode.OtherWrite)]
    [SupportedOSPlatform("linux")]
    public void A_directory_in_which_others_can_write_is_neither_read_nor_written(UnixFileMode others)
    {
        Need.Linux();
        using var chain = new BackedUpChain(1);
        var made = chain.Backup();
        File.SetUnixFileMode(chain.Directory.Path, File.GetUnixFileMode(chain.Directory.Path) | others);
        Assert.All<Action>(
            [() => chain.Backup(), () => chain.Directory.List(), () => chain.Directory.Keep(1, made)],
            use => Assert.Contains("chmod go-w", Assert.Throws<BackupException>(use).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void The_backup_that_was_just_verified_stays_whatever_heights_others_state()
    {
        using var chain = new BackedUpChain(1);
        var made = chain.Backup();
        chain.Commit(2);
        chain.Backup();
        chain.Directory.Keep(1, made);
        Assert.Equal(made.Path, Assert.Single(chain.Directory.List()).Path);
    }

    [Fact]
    public void One_that_is_cut_off_leaves_nothing_that_looks_whole_and_goes_with_the_next()
    {
        using var chain = new BackedUpChain(1);
        chain.Commit(2);
        using var cut = new CancellationTokenSource();
        Assert.Throws<OperationCanceledException>(() => chain.Backup(meanwhile: cut.Cancel, cancellation: cut.Token));
        Assert.Empty(Directory.GetFileSystemEntries(chain.Directory.Path));

        // What a killed process leaves: all files but the last that is written.
        var whole = chain.Backup();
        var dead = whole.Path + BackupDirectory.Unfinished;
        Directory.Move(whole.Path, dead);
        File.Delete(Path.Combine(dead, BackupFolder.ManifestFile));
        Assert.Empty(chain.Directory.List());
        Assert.Equal(BackupProblem.BackupIncomplete, Assert.Throws<BackupException>(() => chain.Verify(dead)).Problem);
        var verifying =
            Directory.CreateDirectory(Path.Combine(chain.Directory.Path, $".{Path.GetFileName(whole.Path)}.restoring")).FullName;
        var stranger = Directory.CreateDirectory(
            Path.Combine(chain.Directory.Path, "another-local-000000000001-20260102T030405678Z.partial")).FullName;

        chain.Backup();

        Assert.False(Directory.Exists(dead) || Directory.Exists(verifying));
        Assert.True(Directory.Exists(stranger), "another chain's is not touched");
        Assert.Single(chain.Directory.List());
    }

    [Fact]
    public void Of_whole_backups_the_newest_are_kept()
    {
        using var chain = new BackedUpChain(1);
        var all = Enumerable.Range(0, 5).Select(_ =>
        {
            chain.Commit(1);
            return chain.Backup().Path;
        }).ToList();

        Assert.Equal(3, chain.Directory.Keep(2, chain.Directory.List()[0]));

        Assert.Equal([all[4], all[3]], chain.Directory.List().Select(folder => folder.Path));
        Assert.Equal(2, Directory.GetFileSystemEntries(chain.Directory.Path).Length);
    }

    [Fact]
    public void A_clock_that_was_set_back_does_not_make_a_new_backup_an_old_one()
    {
        using var chain = new BackedUpChain(1) { ClockStep = -3_600_000 };
        chain.Backup();
        chain.Commit(1);
        var newest = chain.Backup().Path;

        Assert.Equal(1, chain.Directory.Keep(1, chain.Directory.List()[0]));

        Assert.Equal(newest, Assert.Single(chain.Directory.List()).Path);
    }

    private static BackupException Refused(BackedUpChain chain)
    {
        var backup = Directory.GetDirectories(chain.Directory.Path).Single();
        return Assert.Throws<BackupException>(() => chain.Verify(backup));
    }

    /// <summary>Writes a manifest as whoever can write the folder could, with its hash.</summary>
    private static void Forge(string backup, Func<BackupManifest, BackupManifest> change)
    {
        var path = Path.Combine(backup, BackupFolder.ManifestFile);
        var json = change(BackupManifest.FromJson(File.ReadAllBytes(path))).ToJson();
        File.WriteAllBytes(path, json);
        File.WriteAllText(
            Path.Combine(backup, BackupFolder.ManifestHashFile),
            $"{Convert.ToHexStringLower(SHA256.HashData(json))}  manifest.json\n",
            new UTF8Encoding(false));
    }
}
