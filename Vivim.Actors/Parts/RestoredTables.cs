using Microsoft.Extensions.Logging;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Parts;

/// <summary>Finishes the restore of a part's tables.</summary>
public static class RestoredTables
{
    /// <summary>
    /// Imports the export in the data folder, if there is one, and deletes it. Only a founder imports, and only into
    /// empty tables, so that restoring one node cannot turn back a cluster. Call it after the node has joined.
    /// </summary>
    /// <param name="adjust">Changes the imported rows before anybody can see them.</param>
    public static void ImportRestored(
        this PartContext node, TableExport export, SqlDatabase target, Action<Sql>? adjust = null)
    {
        var path = node.Folder.PathOf(export.File);
        if (!File.Exists(path)) return;
        var log = node.Loggers.CreateLogger<TableExport>();
        if (node.IsFounder && export.TryImport(node.Folder.FullPath, target, adjust, node.Stopping))
        {
            log.LogInformation("{File} is imported", path);
        }
        else
        {
            log.LogWarning(
                "{File} is deleted without an import, because {Cause}. The backup still has it: see docs/operations/backup.md",
                path,
                node.IsFounder ? "its tables already have rows" : "the cluster was already running");
        }

        // A later start must not bring back rows that have been deleted since.
        SqliteDatabase.Delete(path);
        DurableFile.SyncFolder(node.Folder.FullPath);
    }
}
