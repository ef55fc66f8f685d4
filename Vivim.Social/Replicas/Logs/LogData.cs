using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;
using Vivim.Sync.Logs;

namespace Vivim.Social.Replicas.Logs;

/// <summary>Where people's logs lie on a lone node, in a cluster and in a backup.</summary>
internal static class LogData
{
    public const string Owners = "SELECT person FROM sync_summary";
    public const string Sizes = "SELECT person AS key, bytes FROM sync_summary WHERE person > @p0";

    /// <summary>Only 0.2.0 writes this table. Dropping it would stop its nodes in the middle of a rolling upgrade.</summary>
    private const string CallerSchema = """
        DROP TABLE IF EXISTS sync_caller;
        CREATE TABLE sync_caller (
          person TEXT NOT NULL, caller TEXT NOT NULL, supports BIGINT NOT NULL, seen_ms BIGINT NOT NULL,
          PRIMARY KEY (person, caller));
        """;

    public static readonly string[] Erasure =
    [
        "DELETE FROM sync_summary WHERE person = @p0", "DELETE FROM sync_log WHERE person = @p0",
        "DELETE FROM sync_operation WHERE person = @p0", "DELETE FROM sync_checkpoint WHERE person = @p0",
        "DELETE FROM sync_caller WHERE person = @p0",
    ];

    public static readonly Schema Schema = new(
        new Migration(1, OperationTable.Schema),
        new Migration(2, OperationTable.CheckpointSchema + CallerSchema) { IsAdditive = true });

    public static readonly PartTables Tables = new(
        "sync",
        Schema,
        mainTable: "sync_summary",
        ["sync_summary", "sync_log", "sync_operation", "sync_checkpoint", "sync_caller"])
    {
        ErasesDeleted = true,
        LastResort = "let people's devices fill it again",
    };
}
