using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Tables;

/// <summary>
/// The requests and outcomes of the AI workers' tasks. A task's journal has only the id: it is too small for a prompt, and cannot forget.
/// </summary>
internal sealed class JobTable(SqlDatabase database)
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_job (
          id TEXT PRIMARY KEY, owner TEXT NOT NULL, at_ms BIGINT NOT NULL, request BYTEA NOT NULL, outcome BYTEA);
        """;

    public const string Erasure = "DELETE FROM ai_job WHERE owner = @p0";

    /// <summary>Adds a job, unless its id exists.</summary>
    /// <param name="owner">Whose notes the job may quote.</param>
    public void Add(string id, string owner, long atMs, byte[] request) =>
        database.Execute(
            """
            INSERT INTO ai_job (id, owner, at_ms, request, outcome) VALUES (@p0, @p1, @p2, @p3, NULL)
            ON CONFLICT DO NOTHING
            """,
            id,
            owner,
            atMs,
            request);

    /// <summary>A job's request, or null if there is no such job.</summary>
    public byte[]? RequestOf(string id) => Read("request", id);

    /// <summary>A job's outcome, or null if it has none yet.</summary>
    public byte[]? OutcomeOf(string id) => Read("outcome", id);

    /// <summary>Records a job's first outcome.</summary>
    public void Finish(string id, byte[] outcome) =>
        database.Execute("UPDATE ai_job SET outcome = @p1 WHERE id = @p0 AND outcome IS NULL", id, outcome);

    /// <summary>Deletes a job.</summary>
    public void Delete(string id) => database.Execute("DELETE FROM ai_job WHERE id = @p0", id);

    /// <summary>Deletes the jobs that began before a time.</summary>
    public void DeleteBefore(long beforeMs) => database.Execute("DELETE FROM ai_job WHERE at_ms < @p0", beforeMs);

    private byte[]? Read(string column, string id) =>
        database.Query($"SELECT {column} FROM ai_job WHERE id = @p0", row => row[0] as byte[], id).SingleOrDefault();
}
