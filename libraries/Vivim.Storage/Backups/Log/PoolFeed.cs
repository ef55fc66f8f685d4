using Vivim.Protocol.Encoding;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>
/// Logs the pool's journal, which holds the acknowledged transactions that are in no block yet. A journal only grows at
/// its end and shrinks at its start, so it needs no triggers: the lowest and highest number of each actor tell all.
/// Used by one thread.
/// </summary>
/// <param name="table">The journal's table in that database.</param>
public sealed class PoolFeed(SqlDatabase database, string table)
{
    private const int PageRows = 64;
    private const int MaxActorBytes = 255;

    private readonly Dictionary<string, long> logged = new(StringComparer.Ordinal);

    /// <summary>Lists the actors that have rows which are not logged yet.</summary>
    public List<JournalRange> ListGrown() =>
        JournalRows.ListRanges(database, table).FindAll(range => range.Highest != logged.GetValueOrDefault(range.Actor));

    /// <summary>Writes and syncs their new rows.</summary>
    public void Ship(List<JournalRange> grown, LogWriter log, long nowMs)
    {
        foreach (var range in grown)
        {
            // A journal that has gone back to a dump is logged from its start.
            var known = logged.GetValueOrDefault(range.Actor);
            var after = Math.Max(range.Lowest - 1, known < range.Highest ? known : 0);
            for (; after < range.Highest; after += PageRows)
            {
                var body = new CanonicalWriter().Text(range.Actor).I64(range.Lowest);
                var last = Math.Min(after + PageRows, range.Highest);
                var rows = database.Read(sql => JournalRows.Read(sql, table, range.Actor, after, last));
                foreach (var value in rows.SelectMany(row => row)) RowBatch.WriteValue(body, value);
                log.Append(new LogEntry(LogStreams.Pool, nowMs), body.Written);
            }
        }

        log.Sync();
        foreach (var range in grown) logged[range.Actor] = range.Highest;
    }

    /// <summary>Applies an entry's body to a restored journal.</summary>
    internal static void Apply(Sql sql, ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(body);
        var actor = reader.Text(MaxActorBytes);
        var lowest = reader.I64();
        List<object[]> rows = [];
        while (reader.Remaining > 0)
        {
            var row = new object[JournalRows.ColumnCount];
            for (var i = 0; i < row.Length; i++) row[i] = RowBatch.ReadValue(ref reader);
            rows.Add(row);
        }

        sql.Execute($"DELETE FROM {JournalRows.FileTable} WHERE persistence_id = @p0 AND sequence_number < @p1", actor, lowest);
        JournalRows.Insert(sql, JournalRows.FileTable, rows);
    }
}
