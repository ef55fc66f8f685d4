using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>The restores for which the agents have been stopped. No backup holds these rows.</summary>
internal sealed class AgentRestoreTable(Sql sql)
{
    public const string Schema = "CREATE TABLE IF NOT EXISTS agent_restore (id TEXT PRIMARY KEY);";

    /// <summary>Records a restore, and returns whether it is new to this database.</summary>
    public bool TryAdd(string id) =>
        sql.Execute("INSERT INTO agent_restore (id) VALUES (@p0) ON CONFLICT DO NOTHING", id) == 1;
}
