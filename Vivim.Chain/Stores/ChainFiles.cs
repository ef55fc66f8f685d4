using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Storage.Backups;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Stores;

/// <summary>What the chain keeps in a node's data folder.</summary>
public static class ChainFiles
{
    /// <summary>The folder of the state snapshots that the node offers.</summary>
    public const string Snapshots = "snapshots";

    /// <summary>The folder of the snapshot that the node is downloading.</summary>
    public const string Staging = "state-sync";

    /// <summary>The chain that a node had before it adopted another branch, until its transactions are returned.</summary>
    public const string Abandoned = "abandoned-chain.db";

    /// <summary>An empty file: the operator has accepted that other nodes may keep a longer branch.</summary>
    public const string Recovered = "recovered";

    private const string FromPeers =
        "stop the node, remove chain.db and state.db, and start it: it gets the chain from its peers. "
        + "Without peers restore a backup";

    private const string FromCopyOrWithout = $"{DatabaseFile.DefaultRemedy}, or put an empty file in its place to go on without";

    /// <summary>The blocks. The node can go on without old ones.</summary>
    public static readonly DatabaseFile Blocks =
        new(BackupFolder.Chain, SqliteChainStore.Schema) { Remedy = FromPeers, IsDamageFatal = false };

    /// <summary>The state.</summary>
    public static readonly DatabaseFile State =
        new(BackupFolder.State, SqliteStateStore.Schema) { Remedy = FromPeers, IsDerived = true };

    /// <summary>A mined chain's blocks that are not final yet, and its operator's choices.</summary>
    public static readonly DatabaseFile Branches = new(BackupFolder.Branches, SqliteBranchStore.Schema)
    {
        Remedy = "remove it with its -wal and -shm files: "
            + "the node gets the newest blocks again, and forgets your choices in conflicts",
    };

    /// <summary>The signer rows of a node without PostgreSQL.</summary>
    public static readonly DatabaseFile Signer = new("signer.db", SqliteSignerStore.Schema)
    {
        Remedy = "move it aside with its -wal and -shm files, and run: init --recover-validator. "
            + "With an older copy of this file the key could sign twice",
    };

    /// <summary>The journals of a node without PostgreSQL.</summary>
    internal static readonly IReadOnlyList<DatabaseFile> Journals =
    [
        SqliteJournal.FileOf("pool") with { Remedy = $"{FromCopyOrWithout} the transactions that wait in it" },
        SqliteJournal.FileOf("consensus") with { Remedy = $"{FromCopyOrWithout} the block that was under way" },
    ];

    /// <summary>Checks that a node that has made blocks still has its journals. New ones would hide the loss.</summary>
    /// <exception cref="StartException">A journal is missing.</exception>
    internal static void RequireJournals(NodeFolder folder)
    {
        foreach (var journal in Journals.Append(TaskJournal.File))
        {
            var path = folder.PathOf(journal);
            if (!File.Exists(path))
                throw new StartException($"{path} is missing, although the node has made blocks: {journal.Remedy}");
        }
    }
}
