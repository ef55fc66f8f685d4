using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>Some entries in order.</summary>
/// <param name="Through">The sequence up to which no entry is left out.</param>
internal sealed record EntryPage(List<EntryRow> Rows, ulong Through);

/// <summary>The logs of all circles.</summary>
internal static class EntryTable
{
    /// <summary>A page has at most this many bytes, or else one entry.</summary>
    public const int PageBytes = CircleFields.PageBytes;

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS circle_entry (
          circle TEXT NOT NULL, sequence BIGINT NOT NULL, sender TEXT NOT NULL, class BIGINT NOT NULL,
          expires_ms BIGINT NOT NULL, is_withheld BIGINT NOT NULL, audience TEXT NOT NULL, signature BYTEA NOT NULL,
          body BYTEA NOT NULL, payload BYTEA NOT NULL, PRIMARY KEY (circle, sequence));
        CREATE INDEX IF NOT EXISTS circle_entry_age ON circle_entry (sequence) WHERE class = 1;
        CREATE INDEX IF NOT EXISTS circle_entry_expiry ON circle_entry (expires_ms) WHERE expires_ms > 0;
        """;

    internal const string RetentionSchema = """
        CREATE INDEX circle_entry_header_age ON circle_entry (sequence) WHERE class = 3;
        CREATE INDEX circle_entry_notice_age ON circle_entry (sequence) WHERE class = 4;
        """;

    internal const string HealingSchema = """
        ALTER TABLE circle_entry ADD COLUMN original_sequence BIGINT NOT NULL DEFAULT 0;
        ALTER TABLE circle_entry ADD COLUMN stamp BYTEA;
        CREATE INDEX circle_entry_original ON circle_entry (circle, original_sequence) WHERE original_sequence > 0;
        """;

    internal const string WithdrawalSchema = "ALTER TABLE circle_entry ADD COLUMN is_withdrawn BIGINT NOT NULL DEFAULT 0;";

    private const string Columns = "sequence, sender, class, audience, expires_ms, is_withheld, signature, body, "
        + "payload, original_sequence, stamp, is_withdrawn";

    private const int PageSize = CircleFields.PageEntries;

    private const string InRange = "FROM circle_entry WHERE circle = @p0 AND sequence > @p1 AND sequence <= @p2 "
        + "AND (class = 0 OR sequence >= @p3) ORDER BY sequence";

    public static void Add(Sql sql, string circle, IEnumerable<EntryRow> rows) => sql.ExecuteEach(
        """
        INSERT INTO circle_entry (
          circle, sequence, sender, class, expires_ms, is_withheld, audience, signature, body, payload,
          original_sequence, stamp)
        VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, @p8, @p9, @p10, @p11)
        """,
        rows.Select(object[] (row) =>
        [
            circle, (long)row.Sequence, row.Sender, (long)row.Class, row.ExpiresMs, row.IsWithheld ? 1L : 0L, row.Audience,
            row.Entry.Signature.ToByteArray(), row.Entry.Body.ToByteArray(), row.Entry.Payload.ToByteArray(),
            (long)row.OriginalSequence, row.Stamp.ToByteArray(),
        ]));

    /// <summary>Reads one page of the entries after a sequence and up to another.</summary>
    /// <param name="since">Before this sequence, the page has only changes of the roster.</param>
    public static EntryPage Read(Sql sql, string circle, ulong after, ulong through, ulong since)
    {
        if (after >= through) return new EntryPage([], after);
        var sizes = sql.Query(
            $"SELECT sequence, length(body) + length(payload) AS bytes {InRange} LIMIT {PageSize}",
            row => (Sequence: (ulong)row.GetInt64("sequence"), Bytes: row.GetInt64("bytes")),
            [circle, (long)after, (long)through, (long)since]);
        var count = 0;
        for (var bytes = 0L; count < sizes.Count && (count == 0 || bytes + sizes[count].Bytes <= PageBytes); count++)
        {
            bytes += sizes[count].Bytes;
        }

        if (count == PageSize || count < sizes.Count) through = sizes[count - 1].Sequence;
        var rows = sql.Query($"SELECT {Columns} {InRange}", ReadRow, [circle, (long)after, (long)through, (long)since]);
        return new EntryPage(rows, through);
    }

    /// <summary>Lists who has written the last messages of a person's latest circles, the most recent first.</summary>
    public static List<string> ListRecentSenders(Sql sql, string person)
    {
        const int circles = 64, entries = 100;
        var latest = sql.Query(
            "SELECT id FROM circle_member m JOIN circle ON id = m.circle WHERE person = @p0 AND m.until = 0 "
                + $"ORDER BY head DESC LIMIT {circles}",
            row => row.GetString(0),
            person);
        var written = latest.SelectMany(circle => sql.Query(
            $"SELECT sender, sequence, class FROM circle_entry WHERE circle = @p0 ORDER BY sequence DESC LIMIT {entries}",
            row => (
                Sender: row.GetString("sender"),
                Sequence: row.GetInt64("sequence"),
                Class: (EntryClass)row.GetInt64("class")),
            circle));
        return
        [
            .. written.Where(entry => entry.Class == EntryClass.Packet)
                .OrderByDescending(entry => entry.Sequence)
                .Select(entry => entry.Sender)
                .Distinct()
                .Take(RouteTable.PageSize),
        ];
    }

    /// <summary>Reads a log's creations and changes, of all branches.</summary>
    public static RosterTree ReadRosters(Sql sql, string circle) => new(sql.Query(
        $"SELECT {Columns} FROM circle_entry WHERE circle = @p0 AND class = 0 ORDER BY sequence",
        row => CircleEntry.Decode(ReadRow(row).Entry),
        circle));

    /// <summary>
    /// Returns the log's last sequence up to a given one, or 0. A lost sequence is never given out again, so a log that
    /// has a reader's cursor also has all that came before it.
    /// </summary>
    public static ulong FindLast(Sql sql, string circle, ulong through) => (ulong)sql.Number(
        "SELECT coalesce(max(sequence), 0) FROM circle_entry WHERE circle = @p0 AND sequence <= @p1",
        circle,
        (long)Math.Min(through, long.MaxValue));

    /// <summary>Whether the log has the entry with a first sequence, in its place or restored.</summary>
    public static bool HasFirst(Sql sql, string circle, ulong sequence) => sql.Query(
        """
        SELECT 1 FROM circle_entry WHERE circle = @p0 AND sequence = @p1 UNION ALL
        SELECT 1 FROM circle_entry WHERE circle = @p0 AND original_sequence = @p1 AND original_sequence > 0
        """,
        _ => true,
        circle,
        (long)sequence).Count > 0;

    /// <summary>
    /// Drops the payload of a sender's entry, in its place or restored. A grant is never withdrawn, since later entries
    /// need its key. The header stays for the retention, so that nobody can hand the payload back meanwhile.
    /// </summary>
    /// <returns>The bytes that this frees of an archive.</returns>
    public static long Withdraw(Sql sql, string circle, ulong firstSequence, string sender)
    {
        const string IsTarget = """
            circle = @p0 AND sender = @p2 AND class <> 0 AND audience = '' AND sequence IN (
              SELECT CAST(@p1 AS BIGINT) UNION ALL
              SELECT sequence FROM circle_entry WHERE circle = @p0 AND original_sequence = @p1 AND original_sequence > 0)
            """;
        var isSegment = $"class = {(int)EntryClass.Archive}";
        object[] target = [circle, (long)firstSequence, sender];
        var freed = sql.Number(
            $"SELECT coalesce(max(length(payload)), 0) FROM circle_entry WHERE {IsTarget} AND {isSegment}", target);
        sql.Execute(
            $"""
            UPDATE circle_entry SET payload = @p3, is_withdrawn = 1,
              class = CASE WHEN {isSegment} THEN {(int)EntryClass.Packet} ELSE class END
            WHERE {IsTarget}
            """,
            [.. target, Array.Empty<byte>()]);
        return freed;
    }

    public static void DeleteNotice(Sql sql, string circle, ulong sequence, string sender) => sql.ExecuteEach(
        "DELETE FROM circle_entry WHERE circle = @p0 AND sequence = @p1 AND sender = @p2 AND class = @p3",
        [[circle, (long)sequence, sender, (long)EntryClass.Notice]]);

    /// <summary>Withdraws all of a sender's packets in a log, and deletes their notices and the segments of an archive.</summary>
    /// <returns>Their number.</returns>
    public static int EraseOfSender(Sql sql, string circle, string sender)
    {
        const string IsOfSender = "circle = @p0 AND sender = @p1";
        var deleted = sql.Execute(
            $"DELETE FROM circle_entry WHERE {IsOfSender} AND class IN ({(int)EntryClass.Archive}, {(int)EntryClass.Notice})",
            circle,
            sender);
        return deleted + sql.Execute(
            $"""
            UPDATE circle_entry SET payload = @p2, is_withdrawn = 1
            WHERE {IsOfSender} AND class = {(int)EntryClass.Packet} AND audience = '' AND is_withdrawn = 0
            """,
            circle, sender, Array.Empty<byte>());
    }

    private static EntryRow ReadRow(DbDataReader row) => new(
        (ulong)row.GetInt64("sequence"),
        row.GetString("sender"),
        (EntryClass)row.GetInt64("class"),
        row.GetString("audience"),
        row.GetInt64("expires_ms"),
        row.GetInt64("is_withheld") != 0,
        new SignedEntry
        {
            Signature = UnsafeByteOperations.UnsafeWrap((byte[])row["signature"]),
            Body = UnsafeByteOperations.UnsafeWrap((byte[])row["body"]),
            Payload = UnsafeByteOperations.UnsafeWrap((byte[])row["payload"]),
        })
    {
        OriginalSequence = (ulong)row.GetInt64("original_sequence"),
        IsWithdrawn = row.GetInt64("is_withdrawn") != 0,
        Stamp = row.IsDBNull("stamp") ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap((byte[])row["stamp"]),
    };
}
