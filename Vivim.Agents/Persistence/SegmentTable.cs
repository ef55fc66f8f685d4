using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>The log's archive: its old entries in compressed segments, and the baseline of the deleted ones.</summary>
internal sealed class SegmentTable(Sql sql)
{
    /// <summary>Segments that outlast the restore of an older dump would hide the entries that its log gets next.</summary>
    public const string Schema = """
        DROP TABLE IF EXISTS agent_segment;
        DROP TABLE IF EXISTS agent_segment_agent;
        DROP TABLE IF EXISTS agent_baseline;
        CREATE TABLE agent_segment (
          first_sequence BIGINT PRIMARY KEY, last_sequence BIGINT NOT NULL, last_ms BIGINT NOT NULL, sha256 TEXT NOT NULL,
          file BYTEA NOT NULL);
        CREATE TABLE agent_segment_agent (
          agent TEXT NOT NULL, first_sequence BIGINT NOT NULL, PRIMARY KEY (agent, first_sequence));
        CREATE INDEX agent_segment_agent_first ON agent_segment_agent (first_sequence);
        CREATE TABLE agent_baseline (id INTEGER PRIMARY KEY, last_sequence BIGINT NOT NULL, record BYTEA NOT NULL);
        """;

    /// <summary>The segment that was decoded last. Lists ask for neighbouring entries.</summary>
    private List<StoredEntry> decoded = [];

    /// <summary>Returns the last entry that is archived or deleted, or 0.</summary>
    public long FindEnd() => sql.Number("""
        SELECT coalesce(
          (SELECT last_sequence FROM agent_segment ORDER BY first_sequence DESC LIMIT 1),
          (SELECT last_sequence FROM agent_baseline), 0)
        """);

    /// <summary>Returns the last entry that is deleted, or 0.</summary>
    public long FindDeletedEnd() => sql.Number("SELECT coalesce(max(last_sequence), 0) FROM agent_baseline");

    /// <summary>Reads the baseline as it is stored and hashed. It is empty while nothing is deleted.</summary>
    public byte[] ReadBaseline() => sql.Query("SELECT record FROM agent_baseline", row => (byte[])row[0]).FirstOrDefault([]);

    /// <summary>Lists the segments that begin after an entry, oldest first.</summary>
    public List<LogSegmentInfo> List(long after, int limit) =>
        Select($"first_sequence > @p0 ORDER BY first_sequence LIMIT {limit}", after);

    /// <summary>Finds the newest segment that begins at or before an entry.</summary>
    /// <param name="agent">If not empty, the segment must have an entry of this agent.</param>
    public LogSegmentInfo? FindAtOrBefore(long sequence, string agent = "") => Select(
        agent.Length == 0
            ? "first_sequence <= @p0 ORDER BY first_sequence DESC LIMIT 1"
            : "first_sequence = (SELECT max(first_sequence) FROM agent_segment_agent WHERE agent = @p1 AND first_sequence <= @p0)",
        sequence, agent).FirstOrDefault();

    /// <summary>Reads a part of a segment's file, or returns null if there is no such segment.</summary>
    public byte[]? ReadFile(long firstSequence, int offset, int count) => sql.Query(
        "SELECT substr(file, @p1, @p2) FROM agent_segment WHERE first_sequence = @p0",
        row => (byte[])row[0],
        firstSequence, offset + 1, count).FirstOrDefault();

    /// <summary>Reads a segment's entries. A damaged one has none, which the audit reports.</summary>
    public List<StoredEntry> ReadEntries(LogSegmentInfo segment)
    {
        if (decoded is [var first, ..] && first.Sequence == segment.FirstSequence) return decoded;
        try
        {
            var file = ReadFile(segment.FirstSequence, 0, LogSegmentCodec.MaxBytes) ?? [];
            decoded =
            [
                .. LogSegmentCodec.Decode(file).Batches
                    .SelectMany(batch => batch.Entries)
                    .Select((bytes, i) => new StoredEntry(segment.FirstSequence + i, bytes.ToByteArray()))
                    .Where(entry => entry.Bytes.Length > 0),
            ];
            return decoded;
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    /// <summary>Finds an archived entry.</summary>
    public StoredEntry? FindEntry(long sequence) =>
        FindAtOrBefore(sequence) is { } segment ? ReadEntries(segment).Find(entry => entry.Sequence == sequence) : null;

    public List<string> ListAgents() => sql.Query("SELECT DISTINCT agent FROM agent_segment_agent", row => row.GetString(0));

    /// <param name="agents">Those who have entries in it.</param>
    public void Add(LogSegmentInfo segment, byte[] file, IEnumerable<string> agents)
    {
        sql.Execute(
            """
            INSERT INTO agent_segment (first_sequence, last_sequence, last_ms, sha256, file)
            VALUES (@p0, @p1, @p2, @p3, @p4)
            """,
            segment.FirstSequence, segment.LastSequence, segment.LastMs, $"{Hash256.Of(file)}", file);
        sql.ExecuteEach(
            "INSERT INTO agent_segment_agent (agent, first_sequence) VALUES (@p0, @p1)",
            agents.Select(object[] (agent) => [agent, segment.FirstSequence]));
    }

    /// <summary>Replaces the segments up to a baseline by that baseline.</summary>
    /// <returns>The hash of its stored bytes.</returns>
    public Hash256 DeleteThrough(LogBaseline baseline)
    {
        var record = baseline.ToByteArray();
        sql.Execute("DELETE FROM agent_segment WHERE first_sequence <= @p0", baseline.LastSequence);
        sql.Execute("DELETE FROM agent_segment_agent WHERE first_sequence <= @p0", baseline.LastSequence);
        sql.Execute(
            """
            INSERT INTO agent_baseline (id, last_sequence, record) VALUES (0, @p0, @p1)
            ON CONFLICT (id) DO UPDATE SET last_sequence = @p0, record = @p1
            """,
            baseline.LastSequence, record);
        return Hash256.Of(record);
    }

    private List<LogSegmentInfo> Select(string clauses, params object[] values) => sql.QueryAs<LogSegmentInfo>(
        $"SELECT first_sequence, last_sequence, last_ms, sha256, length(file) AS bytes FROM agent_segment WHERE {clauses}",
        values);
}
