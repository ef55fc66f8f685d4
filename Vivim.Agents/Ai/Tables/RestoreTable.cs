using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Tables;

/// <summary>The restored data folders that have used this database. No backup holds these rows.</summary>
internal static class RestoreTable
{
    public const string Schema = "CREATE TABLE IF NOT EXISTS ai_restore (id TEXT PRIMARY KEY);";

    /// <summary>Records a restore, and returns whether it is new to this database.</summary>
    public static bool TryAdd(Sql sql, string id) =>
        sql.Execute("INSERT INTO ai_restore (id) VALUES (@p0) ON CONFLICT DO NOTHING", id) == 1;
}
