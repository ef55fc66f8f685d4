using Vivim.Protocol.Content;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Storage;

namespace Vivim.Tests.Social.Content;

public sealed class ContentBackupTests
{
    /// <summary>The chain's own files play no part here, so empty ones stand in for them.</summary>
    [Fact]
    public async Task A_backup_without_room_or_time_or_with_a_damaged_file_counts_what_it_lacks_and_spares_the_last_whole_one()
    {
        using var cluster = new ContentCluster();
        using var folder = new TemporaryFolder();
        var (file, room) = (new SampleFile(8 * UnixFs.LeafBytes), long.MaxValue);
        await cluster[1].Put(file);
        await cluster[1].Put(new SampleFile(10));
        await File.WriteAllTextAsync(folder.PathOf("genesis"), "{}");
        SqliteDatabase.OpenWriter(folder.PathOf("empty.db")).Dispose();
        var directory = new BackupDirectory(folder.PathOf("backups"), "chain", "node1", _ => room);

        var whole = Write(1, TimeSpan.MaxValue);
        Assert.Equal((0, file.Tree.Size), (whole.Manifest.FilesLeftOut, whole.Manifest.ContentBytes));
        Assert.Equal(1, Write(2, TimeSpan.Zero).Manifest.FilesLeftOut);
        room = 80 << 20;
        Assert.Equal(1, Write(3, TimeSpan.MaxValue).Manifest.FilesLeftOut);
        room = long.MaxValue;
        SampleFile.Flip(cluster[1].PathOf(file), 5);
        var newest = Write(4, TimeSpan.MaxValue);
        Assert.Equal((1, 0), (newest.Manifest.FilesLeftOut, newest.Manifest.ContentBytes));

        directory.Keep(1, newest);
        Assert.Equal([newest.Path, whole.Path], directory.List().Select(backup => backup.Path));

        BackupFolder Write(ulong height, TimeSpan time)
        {
            var databases = new Dictionary<string, SqliteSnapshot>
            {
                [BackupFolder.Chain] = new(folder.PathOf("empty.db")),
                [BackupFolder.State] = new(folder.PathOf("empty.db")),
                [ContentFolder.DatabaseName] = new(cluster[1].Folder.Database),
            };
            using var database = new ContentDatabase(cluster[1].Folder.Database);
            var content = new BackupContent(ManifestAt(height), folder.PathOf("genesis"), databases)
            {
                TimeForFiles = time,
                Files = new(cluster[1].Folder, database),
            };
            return directory.Write(content, default);
        }
    }

    [Fact]
    public async Task A_restore_takes_skipped_files_from_an_older_backup_and_counts_those_that_are_nowhere()
    {
        using var cluster = new ContentCluster();
        using var chain = new BackedUpChain(seed: 1);
        using var database = new ContentDatabase(cluster[1].Folder.Database);
        var older = new SampleFile(100_000);
        chain.Files = new(cluster[1].Folder, database);
        await cluster[1].Put(older);
        chain.Backup();
        await cluster[1].Put(new SampleFile(200_000));
        chain.TimeForFiles = TimeSpan.Zero;
        var newest = chain.Backup();

        var restored = new BackupRestore(BackupCheck.Restore).Restore(newest.Path, chain.PathOf("restored"));

        Assert.Equal((2, 1), (newest.Manifest.FilesElsewhere, restored.FilesMissing));
        var file = Assert.Single(Directory.GetFiles(new ContentFolder(chain.PathOf("restored")).Files));
        Assert.Equal(older.Bytes, await File.ReadAllBytesAsync(file));
    }

    private static BackupManifest ManifestAt(ulong height) => new()
    {
        Format = BackupManifest.CurrentFormat,
        ChainId = "chain",
        GenesisHash = "",
        Height = height,
        BlockId = "",
        StateRoot = "",
        MadeAt = 0,
        MadeBy = "",
        Node = "node1",
        Key = $"{height}",
        Validators = [],
        Operator = "",
        NotIncluded = "",
        Files = [],
    };
}
