using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;

namespace Vivim.Replicas.Logs;

/// <summary>Where people's logs lie on a lone node, in a cluster and in a backup.</summary>
internal static class LogData
{
    public static readonly Schema Schema = new(new Migration(1, OperationTable.Schema));

    public static readonly SharedSchema SharedSchema = new("sync_summary", Schema);

    public static readonly TableExport Export = new("sync", Schema, ["sync_summary", "sync_log", "sync_operation"]);

    public static readonly DatabaseFile File = new("sync.db", Schema)
    {
        Remedy = $"remove it with its -wal and -shm files; then copy {Export.File.Name} from a backup into the data "
            + "folder, or let people's devices fill it again",
    };
}

/// <summary>A lone node's file <c>sync.db</c>. A cluster keeps these tables in PostgreSQL.</summary>
internal sealed class LogFile(string path) : FileDatabase(path, LogData.Schema);
