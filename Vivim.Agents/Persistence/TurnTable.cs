using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>An agent's post, as far as it addresses one person.</summary>
internal sealed record AgentTurn(string Agent, Did Person)
{
    /// <summary>The person's post that it replies to, if any.</summary>
    public Hash256? Parent { get; init; }

    /// <summary>The first post of that one's thread.</summary>
    public Hash256? Thread { get; init; }

    /// <summary>The chain's height before the post. Any answer to it is higher.</summary>
    public ulong Height { get; init; }

    /// <summary>Its place in the exchange, from 1.</summary>
    public int Number { get; init; }
}

/// <summary>Whom the agents' posts have addressed. All of it is public on the chain, which has no such index.</summary>
internal sealed class TurnTable(Sql sql, long nowMs)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_turn (
          act TEXT NOT NULL, person TEXT NOT NULL, agent TEXT NOT NULL, parent TEXT NOT NULL, thread TEXT NOT NULL,
          height BIGINT NOT NULL, at_ms BIGINT NOT NULL, number BIGINT NOT NULL, PRIMARY KEY (act, person));
        CREATE INDEX IF NOT EXISTS agent_turn_recent ON agent_turn (agent, person, at_ms);
        CREATE INDEX IF NOT EXISTS agent_turn_thread ON agent_turn (agent, person, thread);
        """;

    private const string OfPair = "FROM agent_turn WHERE agent = @p0 AND person = @p1";

    /// <param name="act">The call's idempotency key.</param>
    public void Add(string act, AgentTurn turn) => sql.Execute(
        """
        INSERT INTO agent_turn (act, person, agent, parent, thread, height, at_ms, number)
        VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7)
        """,
        act, $"{turn.Person}", turn.Agent, $"{turn.Parent}", $"{turn.Thread}", (long)turn.Height, nowMs, (long)turn.Number);

    public bool Contains(string act) => sql.Number("SELECT count(*) FROM agent_turn WHERE act = @p0", act) > 0;

    public void Delete(string act) => sql.Execute("DELETE FROM agent_turn WHERE act = @p0", act);

    public void DeleteBefore(long oldestMs) => sql.Execute("DELETE FROM agent_turn WHERE at_ms < @p0", oldestMs);

    /// <summary>Whether an earlier turn has the same parent.</summary>
    public bool HasReplied(AgentTurn turn) => turn.Parent is not null && sql.Number(
        $"SELECT count(*) {OfPair} AND thread = @p2 AND parent = @p3",
        turn.Agent, $"{turn.Person}", $"{turn.Thread}", $"{turn.Parent}") > 0;

    /// <summary>Counts the earlier replies to the same person in the same thread.</summary>
    public int CountInThread(AgentTurn turn) => turn.Thread is null
        ? 0
        : (int)sql.Number($"SELECT count(*) {OfPair} AND thread = @p2", turn.Agent, $"{turn.Person}", $"{turn.Thread}");

    /// <summary>Finds the highest number among the turns with the same person from a time on, and below a height.</summary>
    public int FindHighest(AgentTurn turn, ulong belowHeight, long fromMs) => (int)sql.Number(
        $"SELECT coalesce(max(number), 0) {OfPair} AND at_ms >= @p2 AND height < @p3",
        turn.Agent, $"{turn.Person}", fromMs, (long)belowHeight);
}
