using System.Data;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>A transaction that commits to the entries after the previous anchor, up to a sequence number.</summary>
internal sealed record LogAnchor(ulong Nonce, long LastSequence, TransactionEnvelope Transaction);

/// <summary>The log's anchors. Each is stored before it is submitted.</summary>
internal sealed class AnchorTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_anchor (
            nonce BIGINT PRIMARY KEY, last_sequence BIGINT NOT NULL, envelope BYTEA NOT NULL);
        """;

    public const string SequenceIndex = "CREATE INDEX IF NOT EXISTS agent_anchor_sequence ON agent_anchor (last_sequence);";

    public LogAnchor? FindLast() => Select("ORDER BY nonce DESC LIMIT 1").FirstOrDefault();

    /// <summary>Lists the anchors from a nonce on.</summary>
    public List<LogAnchor> List(ulong nonce, int limit) =>
        Select("WHERE nonce >= @p0 ORDER BY nonce LIMIT @p1", (long)nonce, limit);

    /// <summary>Lists the anchors of the entries after one, which must be an anchor's last.</summary>
    public List<LogAnchor> ListAfterEntry(long sequence, int limit) =>
        Select("WHERE last_sequence > @p0 ORDER BY last_sequence LIMIT @p1", sequence, limit);

    /// <summary>Deletes the anchors up to an entry, and returns the nonce that follows them.</summary>
    public ulong DeleteThrough(long sequence)
    {
        var last = Select("WHERE last_sequence <= @p0 ORDER BY last_sequence DESC LIMIT 1", sequence).FirstOrDefault();
        sql.Execute("DELETE FROM agent_anchor WHERE last_sequence <= @p0", sequence);
        return last?.Nonce + 1 ?? 0;
    }

    /// <summary>Adds an anchor, or replaces its expired transaction.</summary>
    public void Save(LogAnchor anchor)
    {
        var envelope = new CanonicalWriter();
        anchor.Transaction.Encode(envelope);
        sql.Execute(
            """
            INSERT INTO agent_anchor (nonce, last_sequence, envelope) VALUES (@p0, @p1, @p2)
            ON CONFLICT (nonce) DO UPDATE SET envelope = @p2
            """,
            (long)anchor.Nonce, anchor.LastSequence, envelope.ToArray());
    }

    private List<LogAnchor> Select(string clauses, params object[] values) => sql.Query(
        $"SELECT nonce, last_sequence, envelope FROM agent_anchor {clauses}",
        row =>
        {
            var envelope = new CanonicalReader((byte[])row["envelope"]);
            return new LogAnchor(
                (ulong)row.GetInt64("nonce"), row.GetInt64("last_sequence"), TransactionEnvelope.Decode(ref envelope));
        },
        values);
}
