using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>A log entry as it is stored and hashed.</summary>
internal sealed record StoredEntry(long Sequence, byte[] Bytes)
{
    public Hash256 Hash { get; } = Hash256.Of(Bytes);
}

/// <summary>The append-only, hash-chained log of all agents.</summary>
internal sealed class LogTable(Sql sql, long nowMs)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_log (
          sequence BIGINT PRIMARY KEY, agent TEXT NOT NULL, decision BIGINT NOT NULL, entry BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_log_agent ON agent_log (agent, sequence);
        CREATE INDEX IF NOT EXISTS agent_log_change ON agent_log (decision) WHERE decision <> sequence;
        """;

    private static readonly StoredEntry Origin = new(0, []);

    private StoredEntry? head;

    /// <summary>The newest entry, or an empty one with the number 0.</summary>
    public StoredEntry Head => head ??=
        sql.Query("SELECT sequence, entry FROM agent_log ORDER BY sequence DESC LIMIT 1", ReadStored).FirstOrDefault(Origin);

    /// <summary>Numbers, dates, links and stores an entry.</summary>
    public void Append(DecisionLogEntry entry)
    {
        entry.Sequence = Head.Sequence + 1;
        entry.PreviousHash = ByteString.CopyFrom(Head.Hash.ToArray());
        entry.AtMs = nowMs;
        head = new StoredEntry(entry.Sequence, entry.ToByteArray());
        sql.Execute(
            "INSERT INTO agent_log VALUES (@p0, @p1, @p2, @p3)",
            entry.Sequence, entry.Agent, entry.Decision?.Id ?? 0, head.Bytes);
    }

    /// <summary>Whether any entry is an agent's or a grant's.</summary>
    public bool HasAgents() => sql.Query("SELECT 1 FROM agent_log WHERE agent > '' LIMIT 1", _ => true).Count > 0;

    /// <summary>Reads the entries that follow a sequence number, oldest first.</summary>
    public List<StoredEntry> ReadAfter(long sequence, int limit) => sql.Query(
        "SELECT sequence, entry FROM agent_log WHERE sequence > @p0 ORDER BY sequence LIMIT @p1", ReadStored, sequence, limit);

    /// <summary>Lists entries, newest first.</summary>
    public List<DecisionLogEntry> List(ReadDecisionLogRequest filter, int limit)
    {
        List<string> conditions = ["TRUE"];
        if (filter.Before != 0) conditions.Add("sequence < @p0");
        if (filter.Agent.Length > 0) conditions.Add("agent = @p1");

        // Most decisions have one entry, which the primary key finds, so only later ones are indexed.
        if (filter.Decision != 0)
        {
            conditions.Add("""
                decision = @p2
                AND sequence IN (SELECT @p2 UNION SELECT sequence FROM agent_log WHERE decision = @p2 AND decision <> sequence)
                """);
        }

        return sql.Query(
            $"SELECT entry FROM agent_log WHERE {string.Join(" AND ", conditions)} ORDER BY sequence DESC LIMIT {limit}",
            row => DecisionLogEntry.Parser.ParseFrom((byte[])row[0]),
            filter.Before,
            filter.Agent,
            filter.Decision);
    }

    private static StoredEntry ReadStored(DbDataReader row) => new(row.GetInt64(0), (byte[])row[1]);
}
