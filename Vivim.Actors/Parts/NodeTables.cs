using Microsoft.Extensions.Logging;
using Vivim.Actors.Disks;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Parts;

/// <summary>Opens the parts' tables, adds them to the backup and its log, and finishes their restore.</summary>
public sealed class NodeTables(PartContext node)
{
    private readonly List<Action> imports = [];
    private readonly List<(TableExport Export, SqlDatabase Database)> sharedTables = [];
    private readonly HashSet<TableExport?> expected = [];
    private ImportLock? importLock;

    /// <summary>Opens declared tables, in the stage Stores. They have their restored rows from the stage Sync on.</summary>
    /// <param name="adjustRestored">Changes restored rows before anybody can see them.</param>
    /// <param name="bound">Replaces <see cref="PartTables.Bound"/> where that depends on the settings.</param>
    public TableStore Open(PartTables tables, Action<Sql>? adjustRestored = null, string? bound = null)
    {
        var path = node.Folder.PathOf(tables.File);
        var shared = OpenShared(tables.SharedSchema);
        if (shared is null) node.Databases.Add(path);
        var store = node.Own(new TableStore(node.Part, () => shared ?? (SqlDatabase)tables.OpenFile(path), node.Meters));
        node.StorageParts.Add(new StoragePart(tables.Name, bound ?? tables.Bound)
        {
            Paths = shared is null ? [path] : [],
            SharedTables = shared is null ? [] : tables.SharedSchema.ListTables(),
            Store = store,
        });
        if (tables.Export is not { } export) return store;
        node.Backup.Include(export, store.Connect());
        node.Backup.Logged.Add(export.ToLogged(store.Connect(), store.Writer));
        if (shared is not null) sharedTables.Add((export, shared));
        imports.Add(() => Import(export, store.Writer, adjustRestored, tables.IsImportedByAnyNode));
        return store;
    }

    /// <summary>Opens tables that a lone node keeps inside another file, which a backup copies whole.</summary>
    /// <param name="connect">Opens another connection to that file.</param>
    public SqlDatabase Open(SharedSchema schema, TableExport export, SqlDatabase file, Func<SqlDatabase> connect)
    {
        var shared = OpenShared(schema);
        var database = shared ?? file;
        node.Backup.Logged.Add(export.ToLogged(shared ?? node.Own(connect()), database));
        imports.Add(() => Import(export, database, adjust: null));
        if (shared is null) return file;

        node.Backup.Include(export, shared);
        sharedTables.Add((export, shared));
        return shared;
    }

    /// <summary>
    /// Says that open tables have had rows, and never lose them all. If a cluster's are empty, a node without their part has
    /// refilled the database, so this node fetches them from its own backups.
    /// </summary>
    public void ExpectRows(PartTables tables) => expected.Add(tables.Export);

    /// <summary>Adds a cluster's journal to the backup. A lone node's is a file, which a backup copies whole.</summary>
    public void Include(JournalExport journal)
    {
        if (node.Pools is not { } pools) return;
        var database = new SharedDatabase(pools.Get(ConnectionPool.Tables));
        node.Backup.Include(journal, database);
        imports.Add(() => Import(journal, database, adjust: null));
    }

    /// <summary>
    /// Fetches the exports from the node's backups if the cluster's database has no rows, and the operator has supplied
    /// none. The host calls this before the node joins.
    /// </summary>
    public void PrepareImport()
    {
        if (node.Pools is not { } pools) return;
        importLock = node.Own(new ImportLock(pools));
        var isLost = sharedTables.Count > 0 && sharedTables.TrueForAll(tables => tables.Database.Read(tables.Export.IsEmpty));
        if (isLost && !HasExports()) node.Backup.FetchExports?.Invoke(_ => true);
        var lost = sharedTables
            .Where(tables => expected.Contains(tables.Export) && !File.Exists(node.Folder.PathOf(tables.Export.File)))
            .Where(tables => tables.Database.Read(tables.Export.IsEmpty))
            .Select(tables => tables.Export.File.Name)
            .ToList();
        if (!isLost && lost.Count > 0) node.Backup.FetchExports?.Invoke(lost.Contains);
        if (HasExports()) importLock.Take();

        bool HasExports() => sharedTables.Exists(tables => File.Exists(node.Folder.PathOf(tables.Export.File)));
    }

    /// <summary>
    /// Imports the exports in the data folder, and deletes them. Only a founder imports, and only into empty tables,
    /// so that restoring one node cannot turn back a cluster. The host calls this once the node has joined.
    /// </summary>
    public async Task ImportRestored(CancellationToken cancellation)
    {
        imports.ForEach(import => import());
        if (importLock is not null) await importLock.AwaitImports(cancellation);
    }

    private SharedDatabase? OpenShared(SharedSchema schema) =>
        node.Pools is { } pools ? new SharedDatabase(pools.Get(ConnectionPool.Tables), schema) : null;

    private void Import(TableExport export, SqlDatabase target, Action<Sql>? adjust, bool isByAnyNode = false)
    {
        var path = node.Folder.PathOf(export.File);
        if (!File.Exists(path)) return;
        var log = node.Loggers.CreateLogger<TableExport>();
        var mayImport = node.IsFounder || isByAnyNode;
        if (mayImport && export.TryImport(node.Folder.FullPath, target, adjust, node.Stopping))
        {
            log.LogInformation("{File} is imported", path);
        }
        else
        {
            log.LogWarning(
                "{File} is deleted without an import, because {Cause}. The backup still has it: see docs/operations/backup.md",
                path,
                mayImport ? "its tables already have rows" : "the cluster was already running");
        }

        // A later start must not bring back rows that have been deleted since.
        SqliteDatabase.Delete(path);
        DurableFile.SyncFolder(node.Folder.FullPath);
    }
}
