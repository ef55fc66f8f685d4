using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>
/// The conversations of the tasks that are between two steps. They hold what a model has read, so they are no part of
/// the log or of a backup, and each is deleted when its task ends.
/// </summary>
internal sealed class TranscriptTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_transcript (
          agent TEXT NOT NULL, task TEXT NOT NULL, record BYTEA NOT NULL, PRIMARY KEY (agent, task));
        """;

    public Transcript? Find(string agent, string task) => Select("task = @p1", agent, task).FirstOrDefault();

    /// <summary>Lists an agent's transcripts whose tasks have no open decision.</summary>
    public List<Transcript> ListSettled(string agent) => Select(
        $"NOT EXISTS (SELECT 1 FROM agent_decision d WHERE d.task = t.task AND d.agent = t.agent AND {DecisionTable.IsOpen})",
        agent);

    /// <summary>Lists the transcripts of all agents.</summary>
    public List<Transcript> ListAll() =>
        sql.Query("SELECT record FROM agent_transcript", row => Transcript.Parser.ParseFrom((byte[])row[0]));

    public void Save(string agent, Transcript transcript) => sql.Execute(
        """
        INSERT INTO agent_transcript (agent, task, record) VALUES (@p0, @p1, @p2)
        ON CONFLICT (agent, task) DO UPDATE SET record = @p2
        """,
        agent, transcript.Task.Id, transcript.ToByteArray());

    public void Delete(string agent, string task) =>
        sql.Execute("DELETE FROM agent_transcript WHERE agent = @p0 AND task = @p1", agent, task);

    public void DeleteAll(string agent) => sql.Execute("DELETE FROM agent_transcript WHERE agent = @p0", agent);

    private List<Transcript> Select(string condition, params object[] values) => sql.Query(
        $"SELECT record FROM agent_transcript t WHERE t.agent = @p0 AND {condition}",
        row => Transcript.Parser.ParseFrom((byte[])row[0]),
        values);
}
