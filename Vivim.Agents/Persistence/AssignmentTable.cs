using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>Assigned tasks and their leases.</summary>
internal sealed class AssignmentTable(Sql sql, LogTable log)
{
    /// <summary>The holder is empty once the task is decided or abandoned.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_assignment (
          id TEXT PRIMARY KEY, request_hash BYTEA NOT NULL, holder TEXT NOT NULL, record BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_assignment_leased ON agent_assignment (holder) WHERE holder <> '';
        """;

    public AgentAssignment? Find(string id) => Select("id = @p0", id).FirstOrDefault();

    /// <summary>Finds the assignment that the same request has created before.</summary>
    /// <exception cref="CallRefusedException">TASK_ID_TAKEN.</exception>
    public AgentAssignment? FindRepeated(AssignTaskRequest request)
    {
        if (Find(request.Id) is null) return null;
        return Select("id = @p0 AND request_hash = @p1", request.Id, Hash(request)).FirstOrDefault()
            ?? throw ErrorReason.TaskIdTaken.Because($"the id {request.Id} belongs to another task");
    }

    public List<AgentAssignment> ListLeased() => Select("holder <> ''");

    public List<AgentAssignment> ListLeased(string agent) => Select("holder <> '' AND holder = @p0", agent);

    /// <summary>Stores and logs a new assignment.</summary>
    public void Add(AgentAssignment assignment, AssignTaskRequest request, string by)
    {
        sql.Execute(
            "INSERT INTO agent_assignment (id, request_hash, holder, record) VALUES (@p0, @p1, @p2, @p3)",
            assignment.Id, Hash(request), assignment.Agent, assignment.ToByteArray());
        Log(assignment, by);
    }

    /// <summary>Stores and logs a change.</summary>
    public void Update(AgentAssignment assignment)
    {
        var holder = assignment.State == AssignmentState.Leased ? assignment.Agent : "";
        sql.Execute(
            "UPDATE agent_assignment SET holder = @p1, record = @p2 WHERE id = @p0",
            assignment.Id, holder, assignment.ToByteArray());
        Log(assignment, by: "");
    }

    /// <summary>Looks at the ended assignments after an id, and deletes those whose last lease ran out before a time.</summary>
    /// <returns>The id at which to go on, or null at the end.</returns>
    public string? DeleteEnded(string afterId, long beforeMs)
    {
        var page = Select("holder = '' AND id > @p0 ORDER BY id LIMIT 500", afterId);
        sql.ExecuteEach(
            "DELETE FROM agent_assignment WHERE id = @p0",
            page.Where(ended => ended.DeadlineMs < beforeMs).Select(object[] (ended) => [ended.Id]));
        return page.LastOrDefault()?.Id;
    }

    private static byte[] Hash(AssignTaskRequest request) => SHA256.HashData(request.ToByteArray());

    private void Log(AgentAssignment assignment, string by) => log.Append(new()
    {
        Kind = DecisionLogKind.Assignment,
        Agent = assignment.Agent,
        By = by,
        Detail = $"task {assignment.Id} is {KebabCase.Of($"{assignment.State}")}",
    });

    private List<AgentAssignment> Select(string condition, params object[] values) => sql.Query(
        $"SELECT record FROM agent_assignment WHERE {condition}",
        row => AgentAssignment.Parser.ParseFrom((byte[])row[0]), values);
}
