using Google.Protobuf;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>The incidents, without their acts. It is also the webhook's outbox.</summary>
internal sealed class IncidentTable(Sql sql, long nowMs)
{
    /// <summary><c>news</c> counts the changes that a person should hear of, and <c>sent</c> those that are delivered.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_incident (
          id BIGINT PRIMARY KEY, resolved_ms BIGINT NOT NULL, updated_ms BIGINT NOT NULL, news BIGINT NOT NULL,
          sent BIGINT NOT NULL, record BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_incident_open ON agent_incident (id) WHERE resolved_ms = 0;
        """;

    private const int MaxKept = 1_000;

    /// <summary>Stores a new or changed incident, and gives a new one its id.</summary>
    /// <param name="isNews">Whether the webhook gets it.</param>
    public void Save(Incident incident, bool isNews)
    {
        if (incident.Id == 0)
        {
            incident.Id = sql.Number("SELECT coalesce(max(id), 0) FROM agent_incident") + 1;
            incident.OpenedMs = nowMs;
            sql.Execute("DELETE FROM agent_incident WHERE id <= @p0 AND resolved_ms <> 0", incident.Id - MaxKept);
        }

        incident.UpdatedMs = nowMs;
        sql.Execute(
            """
            INSERT INTO agent_incident (id, resolved_ms, updated_ms, news, sent, record) VALUES (@p0, @p1, @p2, @p3, 0, @p4)
            ON CONFLICT (id) DO UPDATE SET resolved_ms = @p1, updated_ms = @p2, news = agent_incident.news + @p3, record = @p4
            """,
            incident.Id, incident.ResolvedMs, nowMs, isNews ? 1L : 0L, incident.ToByteArray());
    }

    public Incident? Find(long id) => Select("id = @p0", id).FirstOrDefault();

    public List<Incident> ListOpen() => Select("resolved_ms = 0 ORDER BY id");

    /// <summary>Lists incidents, newest first.</summary>
    public List<Incident> List(ListIncidentsRequest filter, int limit) => Select(
        $"id < @p0 {(filter.Open ? "AND resolved_ms = 0" : "")} ORDER BY id DESC LIMIT {limit}",
        filter.Before == 0 ? long.MaxValue : filter.Before);

    /// <summary>Finds the oldest incident with undelivered news from a time on.</summary>
    public UnsentIncident? FindUnsent(long fromMs) => sql.Query(
        "SELECT news, record FROM agent_incident WHERE sent < news AND updated_ms >= @p0 ORDER BY id LIMIT 1",
        row => new UnsentIncident(Incident.Parser.ParseFrom((byte[])row["record"]), (long)row["news"]),
        fromMs).FirstOrDefault();

    public void MarkSent(UnsentIncident sent) =>
        sql.Execute("UPDATE agent_incident SET sent = @p1 WHERE id = @p0", sent.Incident.Id, sent.News);

    private List<Incident> Select(string condition, params object[] values) => sql.Query(
        $"SELECT record FROM agent_incident WHERE {condition}", row => Incident.Parser.ParseFrom((byte[])row["record"]), values);
}

/// <summary>An incident, and the count of its news when it was read.</summary>
internal sealed record UnsentIncident(Incident Incident, long News);
