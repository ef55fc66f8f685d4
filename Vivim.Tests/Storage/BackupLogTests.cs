using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Tests.Storage;

/// <summary>The backup log of one part's tables, from their triggers to a restore.</summary>
public sealed class BackupLogTests : IDisposable
{
    private static readonly Schema Schema = new(new Migration(1, """
        CREATE TABLE note (owner TEXT NOT NULL, id BYTEA NOT NULL, text TEXT, slot BIGINT, PRIMARY KEY (owner, id));
        CREATE UNIQUE INDEX note_by_slot ON note (slot);
        CREATE TABLE member (circle BIGINT NOT NULL, "until" TEXT NOT NULL, PRIMARY KEY (circle, "until"));
        """));

    private static readonly TableExport Export = new("notes", Schema, ["note", "member"]);

    private readonly BackedUpChain chain = new(seed: 1);
    private readonly FileDatabase writer;
    private readonly FileDatabase reader;
    private readonly SegmentNumbers numbers = new(() => 1);
    private readonly LogFolder folder;
    private readonly LogWriter log;
    private readonly ChangeFeed feed;
    private readonly BackupFolder backup;
    private long nowMs;

    public BackupLogTests()
    {
        writer = new FileDatabase(chain.PathOf("notes.db"), Schema);
        reader = new FileDatabase(chain.PathOf("notes.db"), Schema);
        writer.Execute("PRAGMA synchronous = OFF; INSERT INTO note VALUES ('ann', x'00', 'from before', NULL)");
        folder = CreateFolder(BackedUpChain.Node);
        log = new LogWriter(folder, "tables", numbers);
        feed = OpenFeed(BackedUpChain.Node);
        chain.Exports[Export] = reader;
        chain.LogFrom = numbers.Cut();
        backup = chain.Backup();
        nowMs = backup.Manifest.MadeAt;
    }

    public void Dispose()
    {
        log.Dispose();
        reader.Dispose();
        writer.Dispose();
        chain.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_log_that_is_cut_anywhere_restores_the_last_state_that_it_holds_whole(int seed)
    {
        var random = new Random(seed);
        List<(long Length, string Rows)> states = [(0, Dump(reader))];
        for (var round = 0; round < 25; round++)
        {
            for (var i = random.Next(1, 8); i > 0; i--) Change(random);
            if (feed.HasChanges() is false) continue;

            feed.Ship(log, ++nowMs);
            states.Add((new FileInfo(folder.ListSegments().Single().Path).Length, Dump(reader)));
        }

        log.Close();
        Assert.False(feed.HasChanges());
        var lengths = Enumerable.Range(0, 8).Select(_ => random.NextInt64(states[^1].Length)).Append(states[^1].Length);
        foreach (var length in lengths.OrderDescending())
        {
            using (var segment = File.OpenWrite(folder.ListSegments().Single().Path)) segment.SetLength(length);
            Assert.Equal(states.Last(state => state.Length <= length).Rows, Restore(out var problems));
            Assert.Empty(problems);
        }
    }

    [Fact]
    public void A_database_that_goes_back_forks_the_log_and_a_restore_follows_the_later_branch()
    {
        var start = feed.ReadPosition()!;
        Note("given up");
        Note("given up too");

        writer.Execute("DELETE FROM note WHERE text LIKE 'given up%'; DELETE FROM backup_change");
        writer.Execute("UPDATE backup_position SET id = @p0", start.Id.ToArray());
        Note("the present");

        Assert.Equal(Dump(reader), Restore(out _));
    }

    [Fact]
    public void Changes_wait_in_the_database_while_the_log_cannot_be_written_and_across_a_restart()
    {
        Directory.Delete(folder.Path);
        Assert.ThrowsAny<IOException>(() => Note("during the outage"));
        log.Close();

        Directory.CreateDirectory(folder.Path);
        var restarted = new ChangeFeed(Export.ToLogged(reader, writer), BackedUpChain.Node);
        Assert.False(restarted.Open(nowMs));
        restarted.Ship(log, ++nowMs);

        Assert.Contains("during the outage", Restore(out _), StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_entry_ends_its_stream_and_is_named_with_the_gap()
    {
        Note("first");
        var intact = Dump(reader);
        Note("second");
        Note("third");
        log.Close();
        var path = folder.ListSegments().Single().Path;
        var bytes = File.ReadAllBytes(path);
        bytes[bytes.AsSpan().IndexOf("second"u8)] ^= 1;
        File.WriteAllBytes(path, bytes);

        Assert.Equal(intact, Restore(out var problems));
        Assert.Collection(
            problems,
            damage => Assert.Equal($"{path} is damaged", damage),
            gap => Assert.Contains("the log of notes has a gap", gap, StringComparison.Ordinal));
    }

    [Fact]
    public void Another_nodes_log_supplies_what_this_node_was_about_to_write()
    {
        var other = OpenFeed("other");
        using var otherLog = new LogWriter(CreateFolder("other"), "tables", numbers);
        Note("in both logs");
        writer.Execute("DELETE FROM note WHERE text = 'from before'");
        other.Ship(otherLog, ++nowMs);

        Assert.DoesNotContain("from before", Dump(reader), StringComparison.Ordinal);
        Assert.Equal(Dump(reader), Restore(out _));
    }

    [Fact]
    public void A_time_without_backups_leaves_no_notes_and_breaks_the_log()
    {
        feed.Close();
        writer.Execute("DELETE FROM note");

        Assert.Equal(0, reader.Read(sql => sql.Number("SELECT count(*) FROM backup_change")));
        Assert.True(feed.Open(nowMs));
    }

    [Fact]
    public void A_restore_drops_a_trigger_that_hides_among_those_of_the_log()
    {
        chain.Run("CREATE TRIGGER backup_planted AFTER INSERT ON journal BEGIN DELETE FROM tags; END");
        new BackupRestore(BackupCheck.Restore).Restore(chain.Backup().Path, chain.PathOf("restored"));

        using var journal = SqliteDatabase.OpenReader(chain.PathOf("restored/journal-pool.db"));
        Assert.Equal(0, new Sql(journal, null).Number("SELECT count(*) FROM sqlite_schema WHERE type = 'trigger'"));
    }

    private static string Dump(SqlDatabase database) => string.Join('\n', database.Query(
        """
        SELECT owner || hex(id) || quote(text) || quote(slot) FROM note UNION ALL SELECT circle || quote("until") FROM member
        ORDER BY 1
        """,
        row => row.GetString(0)));

    private LogFolder CreateFolder(string node)
    {
        var created = new LogFolder(chain.Directory.Path, chain.Chain.Genesis.ChainId, $"{chain.Chain.Genesis.Hash}", node);
        chain.Directory.RequireWritable();
        Directory.CreateDirectory(created.Path);
        return created;
    }

    private ChangeFeed OpenFeed(string node)
    {
        var opened = new ChangeFeed(Export.ToLogged(reader, writer), node);
        Assert.True(opened.Open(nowMs));
        return opened;
    }

    private void Note(string text)
    {
        writer.Execute("INSERT INTO note VALUES ('bob', randomblob(4), @p0, NULL)", text);
        feed.Ship(log, ++nowMs);
    }

    /// <summary>Few keys, so that rows return, change their keys, and hand on a value of a unique index.</summary>
    private void Change(Random random)
    {
        string[] statements =
        [
            "INSERT INTO note VALUES (@p0, @p1, @p2, NULL) ON CONFLICT (owner, id) DO UPDATE SET text = @p2",
            "UPDATE note SET slot = NULL WHERE slot = @p3; UPDATE note SET slot = @p3 WHERE owner = @p0 AND id = @p1",
            "UPDATE OR IGNORE note SET owner = @p0 WHERE id = @p1",
            "DELETE FROM note WHERE id = @p1",
            "INSERT OR REPLACE INTO member VALUES (@p3, @p0)",
            "DELETE FROM member WHERE circle = @p3",
        ];
        string[] owners = ["007", "7", "é'\"😀", ""];
        var text = random.Next(40) == 0 ? new string('x', 1 << 20) : $"text {random.Next()}";
        writer.Execute(
            statements[Math.Max(0, random.Next(-2, statements.Length))],
            owners[random.Next(owners.Length)],
            new byte[] { 0xff, (byte)random.Next(3) },
            text,
            (long)random.Next(3));
    }

    private string Restore(out IReadOnlyList<string> problems)
    {
        var data = Directory.CreateDirectory(chain.PathOf($"restored-{Guid.NewGuid():n}")).FullName;
        problems = new BackupRestore(BackupCheck.Restore).RestoreExports(backup, data, _ => true, CancellationToken.None).Problems;
        using var restored = new FileDatabase(Path.Combine(data, Export.File.Name), Schema);
        return Dump(restored);
    }
}
