using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Gateway.Clustering;
using Vivim.Ledger.Storage;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>
/// All databases that the host and the parts declare. Each part migrates its own when it opens them, so the host
/// checks all versions first: the data of a newer release must be refused before anything has changed.
/// </summary>
internal sealed class NodeData(IReadOnlyList<INodePart> parts)
{
    private readonly List<SharedSchema> sharedSchemas =
        [NodeRegistry.Schema, UpgradeGate.Schema, .. parts.SelectMany(part => part.Declaration.SharedSchemas)];

    /// <summary>Every SQLite file that a node may have.</summary>
    public IReadOnlyList<DatabaseFile> Files { get; } =
    [
        .. parts.SelectMany(part => part.Declaration.Files)
            .Append(TaskJournal.File)
            .UnionBy(NodeJournals.GroupsOf(parts).Select(SqliteJournal.FileOf), file => file.Name),
    ];

    /// <summary>Checks the versions of a locked folder's files, and returns those that lack page checksums.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated a file.</exception>
    public List<DatabaseFile> CheckFiles(NodeFolder folder)
    {
        foreach (var file in Files) SqliteSchema.RequireKnown(folder.PathOf(file), file.Schema);
        return [.. Files.Where(file => ChecksumUpgrade.IsNeeded(folder.PathOf(file)))];
    }

    /// <summary>Runs <see cref="CheckFiles"/>, and adds the missing checksums.</summary>
    public void PrepareFiles(NodeFolder folder, ILogger log, CancellationToken cancellation)
    {
        var outdated = CheckFiles(folder);
        if (outdated.Count == 0) return;

        log.LogWarning(
            "adding page checksums to {Files}: never run the former release on {Folder} again",
            string.Join(", ", outdated.Select(file => file.Name)),
            folder.FullPath);
        ChecksumUpgrade.Run(folder.FullPath, outdated, cancellation);
    }

    /// <summary>Creates the gate that checks and migrates all declared tables in PostgreSQL.</summary>
    public UpgradeGate CreateGate(DatabaseSettings.PostgreSql database, ILogger? log = null) =>
        new(database, sharedSchemas, NodeRelease.Current) { Log = log };

    /// <summary>Tells an operator what is damaged, and what to do.</summary>
    public string Describe(DataDamagedException damage) =>
        $"{damage.Message}: {FindFile(damage)?.Remedy ?? DatabaseFile.DefaultRemedy}";

    /// <summary>Whether the node must stop.</summary>
    public bool IsFatal(DataDamagedException damage) => FindFile(damage)?.IsDamageFatal ?? true;

    private DatabaseFile? FindFile(DataDamagedException damage) =>
        Files.FirstOrDefault(file => file.Name == Path.GetFileName(damage.File));
}
