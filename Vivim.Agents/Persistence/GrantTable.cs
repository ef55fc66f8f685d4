using Google.Protobuf;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>What people have granted to their AI clients.</summary>
internal sealed class GrantTable(Sql sql, AgentTables tables)
{
    public const string Owners = "SELECT DISTINCT owner FROM agent_grant";

    /// <summary>A grant ends when it expires, or earlier. <c>is_live</c> is 1 while its key exists.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_grant (
          id TEXT PRIMARY KEY, owner TEXT NOT NULL, created_ms BIGINT NOT NULL, ends_ms BIGINT NOT NULL,
          is_live INTEGER NOT NULL, record BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_grant_owner ON agent_grant (owner, created_ms);
        CREATE INDEX IF NOT EXISTS agent_grant_end ON agent_grant (is_live, ends_ms);
        """;

    private const int BatchSize = 100;

    public GrantRecord? Find(string id) => Select("id = @p0", id).FirstOrDefault();

    /// <summary>Lists a person's grants, newest first.</summary>
    public List<GrantRecord> List(string owner) => Select("owner = @p0 ORDER BY created_ms DESC, id", owner);

    /// <summary>Lists the first grants that still have their keys, and end by a time.</summary>
    public List<GrantRecord> ListLive(long endsByMs) =>
        Select($"is_live = 1 AND ends_ms <= @p0 LIMIT {BatchSize}", endsByMs);

    /// <summary>Lists the first grants that had ended by a time.</summary>
    public List<GrantRecord> ListEnded(long byMs) => Select($"is_live = 0 AND ends_ms <= @p0 LIMIT {BatchSize}", byMs);

    public void Save(GrantRecord record)
    {
        var grant = record.Grant;
        var isLive = grant.State == GrantState.Active;
        sql.Execute(
            """
            INSERT INTO agent_grant (id, owner, created_ms, ends_ms, is_live, record) VALUES (@p0, @p1, @p2, @p3, @p4, @p5)
            ON CONFLICT (id) DO UPDATE SET ends_ms = @p3, is_live = @p4, record = @p5
            """,
            grant.Id, grant.Owner, grant.CreatedMs, isLive ? grant.ExpiresMs : tables.NowMs, isLive ? 1 : 0,
            record.ToByteArray());
    }

    /// <summary>
    /// Ends a grant: destroys its key, stops its delegate, and closes the decisions that have not begun.
    /// </summary>
    /// <param name="by">The person who ends it, if any.</param>
    public void End(GrantRecord record, GrantState state, string by, string reason)
    {
        var id = record.Grant.Id;
        record.Grant.State = state;
        Save(record);
        tables.Keys.Delete(id);
        if (tables.Agents.Get(id).Running)
        {
            tables.Agents.Update(id, agent => agent.Running = false);
            tables.Log.Append(new() { Kind = DecisionLogKind.AgentStopped, Agent = id, By = by, Detail = reason });
        }

        CloseIfEnded(id, by);
    }

    /// <summary>Closes the decisions of an ended grant, except one whose call may still be running.</summary>
    public void CloseIfEnded(string id, string by = "")
    {
        if (Find(id)?.Grant.State == GrantState.Active) return;
        foreach (var decision in tables.Decisions.ListOpen(id))
        {
            if (decision.State == DecisionState.Started && tables.NowMs < decision.DueMs) continue;
            var mayHaveActed = decision.Attempts > 0 || decision.State == DecisionState.InDoubt;
            decision.MoveTo(
                DecisionState.Denied,
                mayHaveActed ? "the grant has ended; the act may have happened" : "the grant has ended");
            tables.Decisions.Save(decision, by);
        }

        tables.Requests.EraseClosed();
    }

    /// <summary>Forgets an ended grant. The log keeps its decisions.</summary>
    public void Delete(Grant grant)
    {
        sql.Execute("DELETE FROM agent_grant WHERE id = @p0", grant.Id);
        tables.Requests.DeleteAll(grant.Owner, grant.Id);
        tables.Agents.Delete(grant.Id);
    }

    /// <summary>Ends and forgets all grants of a deleted account.</summary>
    public void DeleteAll(string owner)
    {
        foreach (var record in List(owner))
        {
            if (record.Grant.State == GrantState.Active) End(record, GrantState.Revoked, owner, "the account is deleted");
            Delete(record.Grant);
        }
    }

    private List<GrantRecord> Select(string condition, params object[] values) => sql.Query(
        $"SELECT record FROM agent_grant WHERE {condition}", row => GrantRecord.Parser.ParseFrom((byte[])row[0]), values);
}
