using System.Data;
using System.Data.Common;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>
/// Removes from the logs what delivery and repair no longer need. Each step handles some rows, and returns their number.
/// </summary>
/// <remarks>
/// A reader takes a log that lacks its cursor for one that was restored. So whatever deletes an entry before
/// <c>messages.keep-headers</c> raises the log's floor: up to that sequence, a missing entry alone shows no loss.
/// </remarks>
internal static class Retention
{
    /// <summary>
    /// <c>circle_trace</c> lists the traces, since a new index of the logs would stop a cluster's writes while it is built.
    /// A restored older dump leaves both tables behind, with rows of the lost time.
    /// </summary>
    internal const string Schema = """
        DROP TABLE IF EXISTS circle_floor;
        CREATE TABLE circle_floor (circle TEXT PRIMARY KEY, sequence BIGINT NOT NULL);
        DROP TABLE IF EXISTS circle_trace;
        CREATE TABLE circle_trace (circle TEXT NOT NULL, sequence BIGINT NOT NULL, PRIMARY KEY (circle, sequence));
        CREATE INDEX circle_trace_age ON circle_trace (sequence);
        """;

    private const int RowsAtOnce = 500;

    /// <summary>A larger body has a commit or a welcome, and is not loaded to find that out.</summary>
    private const string SelectHeaders = """
        SELECT circle, sequence, class, is_withdrawn, CASE WHEN length(body) <= 4096 THEN body END AS small_body
        FROM circle_entry
        """;

    private const string IsRow = "circle = @p0 AND sequence = @p1";

    /// <summary>Returns the highest sequence that was pruned early, or 0.</summary>
    public static ulong ReadFloor(Sql sql, string circle) =>
        (ulong)sql.Number("SELECT coalesce(max(sequence), 0) FROM circle_floor WHERE circle = @p0", circle);

    public static void RaiseFloor(Sql sql, string circle, ulong sequence) => sql.Execute(
        """
        INSERT INTO circle_floor (circle, sequence) VALUES (@p0, @p1)
        ON CONFLICT (circle) DO UPDATE SET sequence = excluded.sequence WHERE circle_floor.sequence < excluded.sequence
        """,
        circle,
        (long)sequence);

    /// <summary>Whether later entries do without one: it has no commit, no grant, and no change of the roster or the name.</summary>
    public static bool IsDispensable(EntryBody body) =>
        body is { Notice: not null } or { Packet: { IsRestart: false, Commit.IsEmpty: true }, Name: "" };

    /// <summary>Deletes expired entries. Of one with a commit, only the payload goes.</summary>
    public static int DropExpired(Sql sql, long nowMs)
    {
        var expired = sql.Query(
            $"{SelectHeaders} WHERE expires_ms > 0 AND expires_ms <= @p0 LIMIT {RowsAtOnce}", ReadHeader, nowMs);
        Delete(sql, expired.FindAll(header => header.Dispensable is not null));
        sql.ExecuteEach(
            $"UPDATE circle_entry SET payload = @p2, expires_ms = 0 WHERE {IsRow}",
            expired.Where(header => header.Dispensable is null)
                .Select(object[] (header) => [header.Circle, header.Sequence, Array.Empty<byte>()]));
        return expired.Count;
    }

    /// <summary>Drops the payloads of the packets before a sequence, and deletes those that nobody could ask for.</summary>
    public static int PruneBefore(Sql sql, ulong sequence)
    {
        var old = sql.Query($"{SelectHeaders} WHERE {IsOld(EntryClass.Packet)}", ReadHeader, (long)sequence);
        var byUse = old.ToLookup(header => header.IsUseless);
        Delete(sql, [.. byUse[true]]);
        sql.ExecuteEach(
            $"UPDATE circle_entry SET class = @p2, payload = CASE WHEN audience = '' THEN @p3 ELSE payload END WHERE {IsRow}",
            byUse[false].Select(object[] (header) =>
                [header.Circle, header.Sequence, (long)header.PrunedClass, Array.Empty<byte>()]));
        sql.ExecuteEach(
            "INSERT INTO circle_trace (circle, sequence) VALUES (@p0, @p1) ON CONFLICT DO NOTHING",
            byUse[false].Where(header => header.PrunedClass == EntryClass.Trace)
                .Select(object[] (header) => [header.Circle, header.Sequence]));
        return old.Count;
    }

    /// <summary>Deletes a class's entries before a sequence.</summary>
    public static int DeleteBefore(Sql sql, EntryClass old, ulong sequence) => sql.Execute(
        $"DELETE FROM circle_entry WHERE (circle, sequence) IN (SELECT circle, sequence FROM circle_entry WHERE {IsOld(old)})",
        (long)sequence);

    /// <summary>Lists the logs that have a <see cref="EntryClass.Trace"/>.</summary>
    public static List<string> ListTraced(Sql sql) => sql.Query("SELECT DISTINCT circle FROM circle_trace", row => row.GetString(0));

    /// <summary>Deletes the traces before a sequence, confirmed or not.</summary>
    public static int DeleteTracesBefore(Sql sql, ulong sequence) => sql.Query(
            $"SELECT circle, sequence FROM circle_trace WHERE sequence < @p0 LIMIT {RowsAtOnce}",
            row => KeyValuePair.Create(row.GetString("circle"), row.GetInt64("sequence")),
            (long)sequence)
        .GroupBy(trace => trace.Key, trace => trace.Value)
        .Sum(ofLog => Delete(sql, ofLog.Key, [.. ofLog]));

    /// <summary>
    /// Lists the traces that everybody in the roster has confirmed. A device reads a log to its head before it commits
    /// there, so a person's commit confirms all earlier entries: that device has their events, or has noted the gaps.
    /// </summary>
    public static List<long> ListConfirmed(Sql sql, string circle) => sql.Query(
        $"SELECT sequence FROM circle_trace WHERE circle = @p0 AND sequence < @p1 LIMIT {RowsAtOnce}",
        row => row.GetInt64(0),
        circle,
        MemberTable.FindFirstUnconfirmed(sql, circle));

    /// <summary>Deletes some entries of a log, and raises its floor.</summary>
    public static int Delete(Sql sql, string circle, List<long> sequences)
    {
        sql.ExecuteEach($"DELETE FROM circle_entry WHERE {IsRow}", sequences.Select(object[] (one) => [circle, one]));
        sql.ExecuteEach($"DELETE FROM circle_trace WHERE {IsRow}", sequences.Select(object[] (one) => [circle, one]));
        RaiseFloor(sql, circle, (ulong)sequences.Max());
        return sequences.Count;
    }

    private static void Delete(Sql sql, List<StoredHeader> headers)
    {
        foreach (var ofLog in headers.GroupBy(header => header.Circle, header => header.Sequence))
        {
            Delete(sql, ofLog.Key, [.. ofLog]);
        }
    }

    /// <summary>The class is a literal, so that its partial index serves.</summary>
    private static string IsOld(EntryClass old) => $"class = {(int)old} AND sequence < @p0 LIMIT {RowsAtOnce}";

    private static StoredHeader ReadHeader(DbDataReader row)
    {
        var body = row["small_body"] is byte[] bytes ? EntryBody.Parser.ParseFrom(bytes) : null;
        var isDispensable = body is not null && (EntryClass)row.GetInt64("class") != EntryClass.Roster && IsDispensable(body);
        return new StoredHeader(
            row.GetString("circle"), row.GetInt64("sequence"), isDispensable ? body : null, row.GetInt64("is_withdrawn") != 0);
    }

    /// <param name="Dispensable">The body, or null if later entries need it.</param>
    private sealed record StoredHeader(string Circle, long Sequence, EntryBody? Dispensable, bool IsWithdrawn)
    {
        /// <summary>Whether it stands for no message that a reader could miss.</summary>
        public bool IsUseless => Dispensable is { } body && (IsWithdrawn || body.PayloadHash.IsEmpty);

        public EntryClass PrunedClass => Dispensable is null ? EntryClass.Header : EntryClass.Trace;
    }
}
