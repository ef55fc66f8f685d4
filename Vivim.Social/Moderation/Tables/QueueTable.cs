using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Moderation.Tables;

/// <summary>An item's place in the moderation queue. With neither id, it stands for a target's open reports.</summary>
/// <param name="SinceMs">When it began to wait.</param>
/// <param name="Takedown">The id of the appealed takedown, or 0.</param>
internal sealed record QueueEntry(string Target, long SinceMs, long Takedown)
{
    /// <summary>The id of the proposing decision, or 0. The agents' tables hold those.</summary>
    public long Decision { get; init; }
}

/// <summary>
/// The order of the open reports and appeals, so that a page of the queue reads only its own.
/// The rows are derived, and change in the same transaction as their sources. No backup holds them.
/// </summary>
internal sealed class QueueTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS moderation_queue (
          target TEXT NOT NULL, takedown BIGINT NOT NULL, since_ms BIGINT NOT NULL, PRIMARY KEY (target, takedown));
        CREATE INDEX IF NOT EXISTS moderation_queue_by_age ON moderation_queue (since_ms, target, takedown);
        """;

    private const string Insert = "INSERT INTO moderation_queue (target, takedown, since_ms)";
    private const string InsertRow = $"{Insert} VALUES (@p0, @p1, @p2)";
    private const string Delete = "DELETE FROM moderation_queue WHERE target = @p0 AND takedown = @p1";

    /// <summary>Lists the oldest entries.</summary>
    public List<QueueEntry> List(long limit) => sql.QueryAs<QueueEntry>(
        "SELECT target, since_ms, takedown FROM moderation_queue ORDER BY since_ms, target, takedown LIMIT @p0", limit);

    public long Count() => sql.Number("SELECT count(*) FROM moderation_queue");

    public long CountBefore(long timeMs) => sql.Number("SELECT count(*) FROM moderation_queue WHERE since_ms < @p0", timeMs);

    /// <summary>Queues a new report's target, unless it waits already.</summary>
    public void AddReported(string target, long sinceMs) =>
        sql.Execute($"{Insert} VALUES (@p0, 0, @p1) ON CONFLICT DO NOTHING", target, sinceMs);

    /// <summary>Places targets by their oldest open reports, after some were closed or deleted.</summary>
    public void UpdateReported(IReadOnlyList<string> targets)
    {
        sql.ExecuteEach(Delete, targets.Select(target => new object[] { target, 0L }));
        sql.ExecuteEach(
            $"""
            {Insert} SELECT target, 0, min(created_ms) FROM report WHERE target = @p0 AND {ReportTable.IsOpenByTarget}
            GROUP BY target
            """,
            targets.Select(target => new object[] { target }));
    }

    /// <summary>Places a takedown by its oldest open appeal, or removes it.</summary>
    public void UpdateAppealed(Takedown takedown)
    {
        sql.Execute(Delete, takedown.Target, takedown.Id);
        if (FindEntry(takedown) is { } entry) sql.Execute(InsertRow, entry.Target, entry.Takedown, entry.SinceMs);
    }

    /// <summary>Derives the rows again, which a migration or a restore leaves out. It writes only what differs.</summary>
    /// <returns>The number of changed rows.</returns>
    public int Repair(IEnumerable<Takedown> appealed)
    {
        var wanted = sql.QueryAs<QueueEntry>(
            """
            SELECT target, min(created_ms) AS since_ms, CAST(0 AS BIGINT) AS takedown FROM report WHERE closed_ms = 0
            GROUP BY target
            """);
        wanted.AddRange(appealed.Select(FindEntry).OfType<QueueEntry>());
        var stored = List(long.MaxValue);
        var wrong = stored.Except(wanted).Select(entry => new object[] { entry.Target, entry.Takedown });
        var missing = wanted.Except(stored).Select(entry => new object[] { entry.Target, entry.Takedown, entry.SinceMs });
        return sql.ExecuteEach(Delete, wrong) + sql.ExecuteEach(InsertRow, missing);
    }

    private static QueueEntry? FindEntry(Takedown takedown)
    {
        var oldest = takedown.Appeals.Where(appeal => appeal.Rejection.Length == 0).MinBy(appeal => appeal.CreatedMs);
        return takedown.IsLifted || oldest is null ? null : new QueueEntry(takedown.Target, oldest.CreatedMs, takedown.Id);
    }
}
