using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>
/// The decisions of people's delegates, with their arguments. These stay out of the log, which operators read and
/// nobody can erase, so a draft or a deleted post leaves no text there.
/// </summary>
internal sealed class RequestTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_request (
          decision BIGINT PRIMARY KEY, digest TEXT NOT NULL, grant_id TEXT NOT NULL, owner TEXT NOT NULL,
          arguments TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_request_owner ON agent_request (owner, decision);
        CREATE INDEX IF NOT EXISTS agent_request_open ON agent_request (grant_id, digest) WHERE arguments <> '';
        """;

    private const string IsOpen = $"decision IN (SELECT id FROM agent_decision WHERE {DecisionTable.IsOpen})";

    public void Add(Decision decision, string owner, string arguments) => sql.Execute(
        "INSERT INTO agent_request (decision, digest, grant_id, owner, arguments) VALUES (@p0, @p1, @p2, @p3, @p4)",
        decision.Id, decision.Digest, decision.Agent, owner, arguments);

    /// <summary>Returns the arguments of an open decision, or null.</summary>
    public string? FindArguments(string grant, string digest) => sql.Query(
        $"SELECT arguments FROM agent_request WHERE arguments <> '' AND grant_id = @p0 AND digest = @p1 AND {IsOpen}",
        row => row.GetString(0),
        grant, digest).FirstOrDefault();

    /// <summary>Lists the lengths of the arguments of a person's open decisions.</summary>
    public List<int> MeasureOpen(string owner) => sql.Query(
        $"SELECT length(arguments) FROM agent_request WHERE arguments <> '' AND owner = @p0 AND {IsOpen}",
        row => row.GetInt32(0),
        owner);

    public bool IsOwnedBy(long decision, string owner) =>
        sql.Query("SELECT 1 FROM agent_request WHERE decision = @p0 AND owner = @p1", _ => true, decision, owner).Count > 0;

    /// <summary>Lists the ids of a person's decisions, newest first.</summary>
    public List<long> List(string owner, ListGrantDecisionsRequest filter, int limit) => sql.Query(
        $"""
        SELECT decision FROM agent_request WHERE owner = @p0 AND decision < @p1 AND {(filter.Open ? IsOpen : "TRUE")}
        ORDER BY decision DESC LIMIT {limit}
        """,
        row => row.GetInt64(0),
        owner, filter.Before == 0 ? long.MaxValue : filter.Before);

    /// <summary>Lists the owners of the waiting decisions whose newest entry lies in a stretch of the log.</summary>
    public List<string> ListAskedOwners(long after, long through) => sql.Query(
        $"""
        SELECT DISTINCT owner FROM agent_decision JOIN agent_request ON decision = id
        WHERE {DecisionTable.IsOpen} AND state IN (@p0, @p1) AND sequence > @p2 AND sequence <= @p3
        """,
        row => row.GetString(0),
        (int)DecisionState.AwaitingApproval, (int)DecisionState.InDoubt, after, through);

    /// <summary>Whether <see cref="EraseClosed"/> has something to do.</summary>
    public bool HasClosedArguments() =>
        sql.Query($"SELECT 1 FROM agent_request WHERE arguments <> '' AND NOT {IsOpen} LIMIT 1", _ => true).Count > 0;

    /// <summary>Erases the arguments of all closed decisions.</summary>
    public void EraseClosed() =>
        sql.Execute($"UPDATE agent_request SET arguments = '' WHERE arguments <> '' AND NOT {IsOpen}");

    public void DeleteAll(string owner, string grant) =>
        sql.Execute("DELETE FROM agent_request WHERE owner = @p0 AND grant_id = @p1", owner, grant);
}
