using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>A log entry as it is stored and hashed.</summary>
internal sealed record StoredEntry(long Sequence, byte[] Bytes)
{
    public Hash256 Hash => Hash256.Of(Bytes);

    /// <summary>Decodes the entry, or returns null if it is damaged.</summary>
    public DecisionLogEntry? TryParse()
    {
        try
        {
            return DecisionLogEntry.Parser.ParseFrom(Bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}

/// <summary>
/// The append-only, hash-chained log of all agents. Its reads go on into the archive. Of the archived entries, the table
/// keeps only copies of those that the agents still use.
/// </summary>
internal sealed class LogTable(Sql sql, SegmentTable segments, long nowMs)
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
            "INSERT INTO agent_log (sequence, agent, decision, entry) VALUES (@p0, @p1, @p2, @p3)",
            entry.Sequence, entry.Agent, entry.Decision?.Id ?? 0, head.Bytes);
    }

    /// <summary>Whether any entry is a grant's, or an agent's other than some.</summary>
    public bool HasAgentsBeside(IReadOnlyList<string> agents) =>
        sql.Query("SELECT DISTINCT agent FROM agent_log WHERE agent > ''", row => row.GetString(0))
            .Concat(segments.ListAgents())
            .Except(agents)
            .Any();

    /// <summary>Reads the table's entries that follow a sequence number, oldest first.</summary>
    public List<StoredEntry> ReadAfter(long sequence, int limit) => sql.Query(
        "SELECT sequence, entry FROM agent_log WHERE sequence > @p0 ORDER BY sequence LIMIT @p1", ReadStored, sequence, limit);

    /// <summary>
    /// Reads some entries that follow a sequence number, from the archive or the table. Returns none only at the end.
    /// An entry whose copy in the table differs from its segment is left out, so that the audit misses it.
    /// </summary>
    public List<StoredEntry> ReadPageAfter(long sequence, int limit)
    {
        // The table is read first, because another node may move its rows into a segment at any time.
        var rows = ReadAfter(sequence, limit);
        var from = segments.FindAtOrBefore(sequence + 1)?.FirstSequence - 1 ?? sequence;
        while (segments.List(from, limit: 1) is [var segment])
        {
            var copies = ReadRange(segment.FirstSequence, segment.LastSequence).ToDictionary(copy => copy.Sequence);
            var archived = segments.ReadEntries(segment).FindAll(entry => entry.Sequence > sequence
                && copies.GetValueOrDefault(entry.Sequence, entry).Bytes.AsSpan().SequenceEqual(entry.Bytes));
            if (archived.Count > 0) return archived;
            from = segment.FirstSequence;
        }

        var end = segments.FindEnd();
        return end > sequence ? ReadAfter(end, limit) : rows;
    }

    /// <summary>Reads the table's entries from one sequence number to another.</summary>
    public List<StoredEntry> ReadRange(long first, long last) => sql.Query(
        "SELECT sequence, entry FROM agent_log WHERE sequence BETWEEN @p0 AND @p1 ORDER BY sequence", ReadStored, first, last);

    /// <summary>Lists entries, newest first.</summary>
    public List<DecisionLogEntry> List(ReadDecisionLogRequest filter, int limit)
    {
        var entries = ListRows(filter, limit);
        var end = segments.FindEnd();
        entries.RemoveAll(entry => entry.Sequence <= end);

        var last = filter.Before == 0 ? end : Math.Min(end, filter.Before - 1);
        if (filter.Decision != 0)
        {
            var newest = sql.Number("SELECT coalesce(max(sequence), 0) FROM agent_decision WHERE id = @p0", filter.Decision);
            last = Math.Min(last, newest);
        }

        while (entries.Count < limit && last >= filter.Decision && segments.FindAtOrBefore(last, filter.Agent) is { } segment)
        {
            var matches = segments.ReadEntries(segment)
                .Where(stored => stored.Sequence <= last)
                .Reverse()
                .Select(stored => stored.TryParse())
                .OfType<DecisionLogEntry>()
                .Where(entry => filter.Agent.Length == 0 || entry.Agent == filter.Agent)
                .Where(entry => filter.Decision == 0 || entry.Decision?.Id == filter.Decision);
            entries.AddRange(matches.Take(limit - entries.Count));
            last = segment.FirstSequence - 1;
        }

        return entries;
    }

    /// <summary>Deletes the rows of archived entries, except the newest entries of the decisions that are in use.</summary>
    /// <param name="remembered">Further decisions that the agents will read.</param>
    public void DropArchived(IEnumerable<long> remembered) => sql.Execute(
        $"""
        DELETE FROM agent_log WHERE sequence <= {segments.FindEnd()} AND NOT EXISTS (
          SELECT 1 FROM agent_decision d WHERE d.id = agent_log.decision AND d.sequence = agent_log.sequence
            AND ({DecisionTable.IsInUse} OR d.id IN ({string.Join(", ", remembered.Append(0))})))
        """);

    private List<DecisionLogEntry> ListRows(ReadDecisionLogRequest filter, int limit)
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

    private static StoredEntry ReadStored(DbDataReader row) => new(row.GetInt64("sequence"), (byte[])row["entry"]);
}
