using Google.Protobuf;
using Vivim.Agents.Decisions;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>What the log leaves out of the decisions of private tasks. It is in no backup, and is soon deleted.</summary>
internal sealed class PrivateTable(Sql sql, long nowMs)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_private (digest TEXT PRIMARY KEY, expires_ms BIGINT NOT NULL, record BYTEA NOT NULL);
        """;

    /// <summary>For the task's next step, and for an operator who looks into what has happened.</summary>
    private const long KeepClosedMs = TimeSpan.MillisecondsPerDay;

    /// <summary>Longer than any approval may wait. It ends the rows whose decisions a restore has lost.</summary>
    private const long KeepOpenMs = 30 * TimeSpan.MillisecondsPerDay;

    public void Save(Decision decision) => sql.Execute(
        """
        INSERT INTO agent_private (digest, expires_ms, record) VALUES (@p0, @p1, @p2)
        ON CONFLICT (digest) DO UPDATE SET expires_ms = @p1, record = @p2
        """,
        decision.Digest, nowMs + (decision.IsOpen() ? KeepOpenMs : KeepClosedMs), decision.ToByteArray());

    /// <summary>Gives a logged decision its private fields back, if they are still kept.</summary>
    public Decision Reveal(Decision logged)
    {
        if (!logged.IsConcealed()) return logged;
        var kept = sql.Query(
            "SELECT record FROM agent_private WHERE digest = @p0", row => Decision.Parser.ParseFrom((byte[])row[0]), logged.Digest);
        return kept is [var whole] ? logged.Reveal(whole) : logged;
    }

    public bool HasExpired() => sql.Number("SELECT count(*) FROM agent_private WHERE expires_ms <= @p0", nowMs) > 0;

    /// <summary>Also deletes the tasks' transcripts, which quote the same texts, and which a stopped agent never ends.</summary>
    public void DeleteExpired(TranscriptTable transcripts)
    {
        var expired = sql.Query(
            "DELETE FROM agent_private WHERE expires_ms <= @p0 RETURNING record", row => Decision.Parser.ParseFrom((byte[])row[0]), nowMs);
        foreach (var decision in expired) transcripts.Delete(decision.Agent, decision.Task.Id);
    }
}
