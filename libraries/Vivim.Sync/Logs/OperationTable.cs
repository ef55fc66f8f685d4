using System.Data;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Ranges;

namespace Vivim.Sync.Logs;

/// <summary>The totals of one person's operations.</summary>
public sealed record ReplicaSummary(long Count, long Bytes, IdSum Sum)
{
    /// <summary>The totals of a replica without operations.</summary>
    public static ReplicaSummary Empty { get; } = new(0, 0, default);

    /// <summary>Equal on replicas with the same operations.</summary>
    public Hash256 Digest => Sum.ToDigest(Count);
}

/// <summary>What a batch has changed.</summary>
/// <param name="Added">The operations that were new.</param>
/// <param name="Early">How many of those lie behind a gap in their log.</param>
public sealed record StoredBatch(IReadOnlyList<Operation> Added, int Early);

/// <summary>One person's operations, in SQLite or PostgreSQL. Devices and operators use the same tables.</summary>
/// <param name="sql">Must be a transaction for <see cref="Add"/> and <see cref="Compact"/>.</param>
public sealed class OperationTable(Sql sql, string person)
{
    /// <summary>
    /// A log's <c>complete</c> is its entry in the vector clock, and <c>highest</c> may lie behind a gap.
    /// </summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS sync_summary (
          person TEXT PRIMARY KEY, operations BIGINT NOT NULL, bytes BIGINT NOT NULL, id_sum BYTEA NOT NULL);
        CREATE TABLE IF NOT EXISTS sync_log (
          person TEXT NOT NULL, log TEXT NOT NULL, complete BIGINT NOT NULL, highest BIGINT NOT NULL,
          PRIMARY KEY (person, log));
        CREATE TABLE IF NOT EXISTS sync_operation (
          person TEXT NOT NULL, id BYTEA NOT NULL, log TEXT NOT NULL, sequence BIGINT NOT NULL, clock BIGINT NOT NULL,
          document TEXT NOT NULL, signed BYTEA NOT NULL, PRIMARY KEY (person, id));
        CREATE INDEX IF NOT EXISTS sync_operation_by_clock ON sync_operation (person, clock, id);
        CREATE INDEX IF NOT EXISTS sync_operation_by_log ON sync_operation (person, log, sequence, clock);
        """;

    /// <summary>The operations whose checkpoints this replica has applied.</summary>
    public const string CheckpointSchema = """
        DROP TABLE IF EXISTS sync_checkpoint;
        CREATE TABLE sync_checkpoint (person TEXT NOT NULL, id BYTEA NOT NULL, PRIMARY KEY (person, id));
        """;

    private const int MaxForks = 100;

    /// <summary>A first checkpoint may drop 200,000 rows, and each statement is a round trip to PostgreSQL.</summary>
    private const int RowsPerDeletion = 250;

    /// <summary>Reads the totals from one row.</summary>
    public ReplicaSummary ReadSummary() => sql.Query(
        "SELECT operations, bytes, id_sum FROM sync_summary WHERE person = @p0",
        row => new ReplicaSummary(
            row.GetInt64("operations"), row.GetInt64("bytes"), IdSum.FromBytes((byte[])row["id_sum"])),
        person).SingleOrDefault() ?? ReplicaSummary.Empty;

    /// <summary>Reads how far each log is there without a gap.</summary>
    public VectorClock ReadClock() =>
        new() { Logs = { ListLogs().ToDictionary(log => log.Name, log => (ulong)log.Complete) } };

    /// <summary>Counts the operations that one log has had, with forks and with those that are dropped.</summary>
    public long CountInLog(string log)
    {
        var covered = ReadCheckpoints().FindEnd(log);
        return (long)covered.Sequence + sql.Number(
            "SELECT count(*) FROM sync_operation WHERE person = @p0 AND log = @p1 AND (sequence > @p2 OR clock > @p3)",
            person,
            log,
            (long)covered.Sequence,
            (long)covered.Clock);
    }

    /// <summary>Counts the logs that go on beyond the checkpoints.</summary>
    public int CountOpenLogs()
    {
        var checkpoints = ReadCheckpoints();
        return ListLogs().Count(log => (ulong)log.Highest > checkpoints.FindEnd(log.Name).Sequence);
    }

    /// <summary>Lists all operations without their bytes, in causal order.</summary>
    public List<OperationHead> ListHeads() => sql.Query(
        """
        SELECT id, log, sequence, clock, CAST(length(signed) AS BIGINT) AS bytes FROM sync_operation WHERE person = @p0
        ORDER BY clock, id
        """,
        row => new OperationHead(
            new Hash256((byte[])row["id"]),
            row.GetString("log"),
            (ulong)row.GetInt64("sequence"),
            (ulong)row.GetInt64("clock"),
            row.GetInt64("bytes")),
        person);

    /// <summary>Lists the operations whose checkpoints are applied.</summary>
    public List<Hash256> ListCheckpointIds() =>
        sql.Query("SELECT id FROM sync_checkpoint WHERE person = @p0", row => new Hash256((byte[])row[0]), person);

    /// <summary>Reads the applied checkpoints.</summary>
    public CheckpointSet ReadCheckpoints() => new(ListCheckpointIds().Select(Find).OfType<Operation>());

    /// <summary>Reads an operation, or null.</summary>
    public Operation? Find(Hash256 id) => sql.Query(
        "SELECT signed FROM sync_operation WHERE person = @p0 AND id = @p1",
        row => Operation.Decode(SignedOperation.Parser.ParseFrom((byte[])row[0])),
        person,
        id.ToArray()).SingleOrDefault();

    /// <summary>Reads an operation's clock, or null.</summary>
    public ulong? FindClock(Hash256 id) => sql.Query(
        "SELECT clock FROM sync_operation WHERE person = @p0 AND id = @p1",
        row => (ulong?)row.GetInt64(0),
        person,
        id.ToArray()).SingleOrDefault();

    /// <summary>Reads all ids, for a reconciliation by ranges.</summary>
    public RangeSet ReadRangeSet() => RangeSet.Of(sql.Query(
        "SELECT clock, id FROM sync_operation WHERE person = @p0",
        row => new RangeItem((ulong)row.GetInt64("clock") / 1_000_000, new Hash256((byte[])row["id"])),
        person));

    /// <summary>Lists the first places that have several operations.</summary>
    public List<LogFork> ListForks() => sql.Query(
        $"""
        SELECT log, sequence, count(*) AS operations FROM sync_operation WHERE person = @p0
        GROUP BY log, sequence HAVING count(*) > 1 ORDER BY log, sequence LIMIT {MaxForks}
        """,
        row => new LogFork
        {
            Log = row.GetString("log"),
            Sequence = (ulong)row.GetInt64("sequence"),
            Operations = (uint)row.GetInt64("operations"),
        },
        person);

    /// <summary>Stores verified operations of this person, and skips those that are there or dropped.</summary>
    public StoredBatch Add(IEnumerable<Operation> operations)
    {
        var checkpoints = ReadCheckpoints();
        var added = operations.Where(operation => !checkpoints.Drops(operation.Head) && TryInsert(operation)).ToList();
        if (added.Count == 0) return new StoredBatch(added, 0);

        var before = ReadSummary();
        WriteSummary(before, [.. added.Select(operation => operation.Head)]);

        var logs = ListLogs().ToDictionary(log => log.Name);
        var early = 0;
        foreach (var group in added.GroupBy(operation => operation.Log))
        {
            var sequences = group.Select(operation => (long)operation.Body.Sequence).ToList();
            var complete = Advance(logs.GetValueOrDefault(group.Key) ?? new LogRow(group.Key, 0, 0), sequences.Max());
            early += sequences.Count(sequence => sequence > complete);
        }

        return new StoredBatch(added, early);
    }

    /// <summary>Applies the checkpoints of stored operations: deletes what they drop, and refuses it from now on.</summary>
    public void Compact(IEnumerable<Operation> stored)
    {
        var checkpoints = new CheckpointSet([.. ReadCheckpoints().Operations, .. stored]);
        sql.Execute("DELETE FROM sync_checkpoint WHERE person = @p0", person);
        sql.ExecuteEach(
            "INSERT INTO sync_checkpoint (person, id) VALUES (@p0, @p1)",
            checkpoints.Operations.Select(object[] (operation) => [person, operation.Id.ToArray()]));

        var byFate = ListHeads().ToLookup(checkpoints.Drops);
        foreach (var dropped in byFate[true].Chunk(RowsPerDeletion)) Delete(dropped);
        var left = byFate[false].ToList();
        WriteSummary(ReplicaSummary.Empty, left);
        RebuildLogs(checkpoints, left.ToLookup(head => head.Log));
    }

    /// <summary>The lowest clock of the operations that a vector clock does not cover, or null if there are none.</summary>
    internal long? FindFirstClockAfter(VectorClock since) => ListLogs()
        .Where(log => since.Logs.GetValueOrDefault(log.Name) < (ulong)log.Highest)
        .Min(log => sql.Query(
            "SELECT min(clock) FROM sync_operation WHERE person = @p0 AND log = @p1 AND sequence > @p2",
            row => row.IsDBNull(0) ? null : (long?)row.GetInt64(0),
            person,
            log.Name,
            (long)since.Logs.GetValueOrDefault(log.Name))[0]);

    /// <summary>Lists the operations after a clock and an id, in that order.</summary>
    internal List<OperationRow> ListAfter(long clock, Hash256 id, int limit) => sql.Query(
        """
        SELECT clock, id, log, sequence, document FROM sync_operation WHERE person = @p0 AND (clock, id) > (@p1, @p2)
        ORDER BY clock, id LIMIT @p3
        """,
        row => new OperationRow(
            row.GetInt64("clock"),
            new Hash256((byte[])row["id"]),
            row.GetString("log"),
            (ulong)row.GetInt64("sequence"),
            row.GetString("document")),
        person,
        clock,
        id.ToArray(),
        limit);

    private List<LogRow> ListLogs() => sql.Query(
        "SELECT log, complete, highest FROM sync_log WHERE person = @p0",
        row => new LogRow(row.GetString("log"), row.GetInt64("complete"), row.GetInt64("highest")),
        person);

    private bool TryInsert(Operation operation) => sql.ExecuteEach(
        """
        INSERT INTO sync_operation (person, id, log, sequence, clock, document, signed)
        VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6) ON CONFLICT DO NOTHING
        """,
        [
            [
                person, operation.Id.ToArray(), operation.Log, (long)operation.Body.Sequence, (long)operation.Body.Clock,
                operation.Body.Document, operation.Message.ToByteArray(),
            ],
        ]) > 0;

    /// <summary>A short chunk repeats its last id, so that one compiled statement serves all.</summary>
    private void Delete(OperationHead[] chunk)
    {
        var slots = Enumerable.Range(1, RowsPerDeletion).ToList();
        sql.Execute(
            $"DELETE FROM sync_operation WHERE person = @p0 AND id IN ({string.Join(", ", slots.Select(n => $"@p{n}"))})",
            [person, .. slots.Select(n => chunk[Math.Min(n, chunk.Length) - 1].Id.ToArray())]);
    }

    private void WriteSummary(ReplicaSummary before, List<OperationHead> added) => sql.Execute(
        """
        INSERT INTO sync_summary (person, operations, bytes, id_sum) VALUES (@p0, @p1, @p2, @p3) ON CONFLICT (person)
        DO UPDATE SET operations = excluded.operations, bytes = excluded.bytes, id_sum = excluded.id_sum
        """,
        person,
        before.Count + added.Count,
        before.Bytes + added.Sum(head => head.Bytes),
        added.Aggregate(before.Sum, (sum, head) => sum.Add(head.Id)).ToBytes());

    /// <summary>What a checkpoint covers is no gap. A log that it has forgotten leaves the vector clock.</summary>
    private void RebuildLogs(CheckpointSet checkpoints, ILookup<string, OperationHead> left)
    {
        var former = ListLogs().ToDictionary(log => log.Name);
        foreach (var name in checkpoints.Logs.Union(left.Select(log => log.Key)))
        {
            var complete = checkpoints.FindComplete(name, left[name]);
            var highest = left[name].Select(head => head.Sequence).Append(complete).Max();
            var log = new LogRow(name, (long)complete, (long)highest);
            if (!former.Remove(name, out var before) || before != log) WriteLog(log);
        }

        sql.ExecuteEach(
            "DELETE FROM sync_log WHERE person = @p0 AND log = @p1", former.Keys.Select(object[] (name) => [person, name]));
    }

    /// <summary>Moves a log's entry in the vector clock up to its next gap, and returns it.</summary>
    private long Advance(LogRow log, long highestAdded)
    {
        var complete = log.Complete;
        long before;
        do
        {
            before = complete;
            var following = sql.Query(
                """
                SELECT DISTINCT sequence FROM sync_operation WHERE person = @p0 AND log = @p1 AND sequence > @p2
                ORDER BY sequence LIMIT @p3
                """,
                row => row.GetInt64(0),
                person,
                log.Name,
                complete,
                Batch.MaxCount);
            complete += following.TakeWhile((sequence, i) => sequence == before + i + 1).Count();
        }
        while (complete == before + Batch.MaxCount);

        WriteLog(new LogRow(log.Name, complete, Math.Max(log.Highest, highestAdded)));
        return complete;
    }

    private void WriteLog(LogRow log) => sql.Execute(
        """
        INSERT INTO sync_log (person, log, complete, highest) VALUES (@p0, @p1, @p2, @p3) ON CONFLICT (person, log)
        DO UPDATE SET complete = excluded.complete, highest = excluded.highest
        """,
        person,
        log.Name,
        log.Complete,
        log.Highest);

    private sealed record LogRow(string Name, long Complete, long Highest);
}

/// <summary>An operation without its bytes.</summary>
internal sealed record OperationRow(long Clock, Hash256 Id, string Log, ulong Sequence, string Document);
