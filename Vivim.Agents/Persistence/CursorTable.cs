using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>How far each agent has come in each tag, schedule and conversation that wakes it.</summary>
internal sealed class CursorTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_cursor (
          agent TEXT NOT NULL, source TEXT NOT NULL, reached BIGINT NOT NULL, PRIMARY KEY (agent, source));
        """;

    public long? Find(string agent, string source) => sql.Query<long?>(
        "SELECT reached FROM agent_cursor WHERE agent = @p0 AND source = @p1", row => row.GetInt64(0), agent, source).SingleOrDefault();

    /// <summary>Moves a cursor, but never back: an agent's former incarnation may still write.</summary>
    public void Advance(string agent, string source, long position) => sql.Execute(
        """
        INSERT INTO agent_cursor (agent, source, reached) VALUES (@p0, @p1, @p2)
        ON CONFLICT (agent, source) DO UPDATE SET reached = @p2 WHERE agent_cursor.reached < @p2
        """,
        agent, source, position);
}
