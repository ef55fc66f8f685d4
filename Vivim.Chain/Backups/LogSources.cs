using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Stores;
using Vivim.Extensions;
using Vivim.Ledger.Storage;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Chain.Backups;

/// <summary>All that a node's backup log reads. No signer row is among it.</summary>
internal sealed class LogSources
{
    private const string PoolGroup = "pool";

    private static readonly TimeSpan OverflowInterval = TimeSpan.FromMinutes(1);

    /// <summary>Opens connections of the log's own, after the parts and the journals have opened theirs.</summary>
    public LogSources(PartContext node, bool isMined)
    {
        var name = node.Cluster.NodeName;
        Chain = node.Own(new SqliteChainReader(node.Folder.PathOf(ChainFiles.Blocks)));
        Tables = node.Backup.Logged.ConvertAll(tables => new ChangeFeed(tables, name));
        Pool = node.Pools is { } pools
            ? new PoolFeed(new SharedDatabase(pools.Get(ConnectionPool.Tables)), new JournalExport(PoolGroup).SharedTable)
            : new PoolFeed(Open(node.Folder.PathOf(SqliteJournal.FileOf(PoolGroup)), SqliteJournal.Schema), JournalRows.FileTable);
        if (isMined)
        {
            var file = Open(node.Folder.PathOf(ChainFiles.Branches), SqliteBranchStore.Schema);
            Branches = new ChangeFeed(
                new(LogStreams.Branches, SqliteBranchStore.Schema, ["blocks", "choices", "share"], file, file), name);
        }

        if (node.Backup.Content is not { } content) return;
        var reader = node.Own(new ContentDatabase(content.Folder.Database));
        Files = new FileStore(reader, content.Folder.Files);
        Tables.Add(new ChangeFeed(new(LogStreams.Files, ContentDatabase.Schema, ["file", "block"], reader, content.Writer), name));
        Leaves = new ChangeFeed(new(LogStreams.Leaves, ContentDatabase.Schema, ["file"], reader, content.Writer), name);

        FileDatabase Open(string path, Storage.Schemas.Schema schema) => node.Own(new FileDatabase(path, schema));
    }

    public IChainReader Chain { get; }

    /// <summary>The parts' tables, and the index of the stored files.</summary>
    public List<ChangeFeed> Tables { get; }

    public PoolFeed Pool { get; }

    /// <summary>Null unless the chain is mined.</summary>
    public ChangeFeed? Branches { get; }

    /// <summary>Notes the files whose bytes are to be copied. Null on a node without files.</summary>
    public ChangeFeed? Leaves { get; }

    public FileStore? Files { get; }

    public IEnumerable<ChangeFeed> All => Tables.Append(Branches).Append(Leaves).OfType<ChangeFeed>();

    /// <summary>Bounds the notes of a log that stays unwritable, and those of a node that never returns.</summary>
    public Loop DropOverflow => Loop.Tick(OverflowInterval, "backup-log-overflow", _ =>
    {
        foreach (var feed in All) feed.DropOverflow();
    });
}
