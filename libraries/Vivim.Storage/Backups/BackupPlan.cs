using Vivim.Protocol.Content;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Content;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>A node's stored files, as its backups and their log reach them.</summary>
/// <param name="Writer">The part's own connection to the folder's database.</param>
public sealed record BackedUpContent(ContentFolder Folder, ContentDatabase Writer)
{
    /// <summary>
    /// A cluster's pins and preferences in a backup. The id of the pins' table stays out, so that the gc does not free the
    /// files that were pinned after the backup.
    /// </summary>
    public static readonly TableExport SharedExport =
        new("social", ContentDatabase.SharedSchema.Schema, ["claim", "preference", "preference_change"]);

    /// <summary>Reads the leaves of a file from the cluster's other nodes. Null on a lone node.</summary>
    /// <remarks>It gives none of a deleted file, and throws <c>CallRefusedException</c> if no node has them.</remarks>
    public Func<Cid, CancellationToken, IAsyncEnumerable<ReadOnlyMemory<byte>>>? ReadElsewhere { get; set; }
}

/// <summary>What a node's backups hold beside the chain, and what they leave out. The parts fill it as they start.</summary>
public sealed class BackupPlan
{
    private readonly Dictionary<TableExport, SqlDatabase> exports = [];
    private readonly List<string> omissions = [];

    /// <summary>The stored files, or null if the node has none.</summary>
    public BackedUpContent? Content { get; set; }

    /// <summary>The tables whose changes go into the backup log.</summary>
    public List<LoggedTables> Logged { get; } = [];

    /// <summary>Puts the selected exports of the newest backup, carried forward by its log, into the data folder.</summary>
    public Action<Predicate<string>>? FetchExports { get; set; }

    /// <summary>The exports, each with the database that it reads.</summary>
    public IReadOnlyDictionary<TableExport, SqlDatabase> Exports => exports;

    /// <summary>What the parts leave out, for people.</summary>
    public IReadOnlyList<string> Omissions => omissions;

    /// <summary>Adds tables to every backup.</summary>
    /// <param name="source">An export occupies one of its connections for as long as it takes.</param>
    public void Include(TableExport export, SqlDatabase source) => exports.Add(export, source);

    /// <summary>Names data that no backup holds.</summary>
    /// <param name="description">What it is and where it lies. Say too why it stays out, or how to keep it.</param>
    public void LeaveOut(string description) => omissions.Add(description);
}
