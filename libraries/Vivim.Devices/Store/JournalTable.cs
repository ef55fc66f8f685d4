using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>The signed entries that this device has read, so that it can hand them back to a home that loses them.</summary>
internal static class JournalTable
{
    internal const string Schema = """
        CREATE TABLE journal (
          id TEXT PRIMARY KEY, circle TEXT NOT NULL, first_sequence INTEGER NOT NULL,
          is_lasting INTEGER NOT NULL, is_missing INTEGER NOT NULL, expires_ms INTEGER NOT NULL, stamp BLOB NOT NULL,
          signature BLOB NOT NULL, body BLOB NOT NULL, payload BLOB NOT NULL);
        CREATE INDEX journal_circle ON journal (circle, is_lasting);
        CREATE INDEX journal_missing ON journal (circle, first_sequence) WHERE is_missing = 1;
        CREATE INDEX journal_age ON journal (first_sequence) WHERE is_lasting = 0;
        CREATE INDEX journal_expiry ON journal (expires_ms) WHERE expires_ms > 0;
        """;

    private const string Select = "SELECT first_sequence, stamp, signature, body, payload FROM journal WHERE circle = @p0";
    private const string IsMissing =
        "is_missing = 1 AND length(stamp) > 0 AND first_sequence > @p1 ORDER BY first_sequence LIMIT @p2";

    /// <summary>Whether nodes, and so devices, keep an entry for ever.</summary>
    public static bool IsLasting(CircleEntry entry) => entry.ChangesRoster || entry.Body.Name.Length > 0;

    /// <summary>Adds an entry, or notes that the log has it again.</summary>
    public static void Add(Sql sql, CircleEntry entry, LoggedEntry logged, ByteString payload) => sql.ExecuteEach(
        """
        INSERT INTO journal (
          id, circle, first_sequence, is_lasting, is_missing, expires_ms, stamp, signature, body, payload)
        VALUES (@p0, @p1, @p2, @p3, 0, @p4, @p5, @p6, @p7, @p8) ON CONFLICT (id) DO UPDATE
        SET is_missing = 0, stamp = iif(length(@p5) > 0 AND first_sequence = @p2, @p5, stamp)
        """,
        [[
            entry.Id.ToString(), entry.Body.Circle, (long)logged.FirstSequence(),
            IsLasting(entry) ? 1 : 0, entry.Body.ExpiresMs, logged.Stamp.ToByteArray(),
            entry.Message.Signature.ToByteArray(), entry.Message.Body.ToByteArray(), payload.ToByteArray(),
        ]]);

    /// <summary>Adds an entry that another device has read, as missing until the log shows it.</summary>
    public static void AddMissing(Sql sql, CircleEntry entry, LoggedEntry logged)
    {
        if (Contains(sql, entry.Id.ToString())) return;
        Add(sql, entry, logged, ByteString.Empty);
        sql.Execute("UPDATE journal SET is_missing = 1 WHERE id = @p0", entry.Id.ToString());
    }

    public static bool Contains(Sql sql, string id) => sql.Number("SELECT count(*) FROM journal WHERE id = @p0", id) > 0;

    /// <summary>Lists the creation, the changes and the renamings, each with its first sequence.</summary>
    public static List<LoggedEntry> ListLasting(Sql sql, string circle) =>
        sql.Query($"{Select} AND is_lasting = 1 ORDER BY first_sequence", ReadRow, circle);

    /// <summary>Takes all of a circle's entries for missing, until the log shows them again.</summary>
    public static void MarkMissing(Sql sql, string circle) =>
        sql.Execute("UPDATE journal SET is_missing = 1 WHERE circle = @p0", circle);

    /// <summary>Lists one page of the missing entries that have a stamp, each with its first sequence.</summary>
    public static List<LoggedEntry> ListMissing(Sql sql, string circle, ulong after)
    {
        var sizes = sql.Query(
            $"SELECT length(body) + length(payload) FROM journal WHERE circle = @p0 AND {IsMissing}",
            row => row.GetInt64(0),
            [circle, (long)after, CircleFields.PageEntries]);
        var bytes = 0L;
        var count = sizes.TakeWhile(size => (bytes += size) <= CircleFields.PageBytes).Count();
        return sql.Query($"{Select} AND {IsMissing}", ReadRow, [circle, (long)after, Math.Max(count, 1)]);
    }

    /// <summary>Lists the logs that may hold an event's ciphertext: all of its conversation, if the journal cannot tell.</summary>
    public static List<string> ListLogsWithPayload(Sql sql, ReceivedEvent record) => sql.Query(
        """
        WITH log AS (SELECT id FROM circle WHERE conversation = @p1),
          seen AS (SELECT circle, payload FROM journal WHERE is_lasting = 0 AND first_sequence = @p0 AND +circle IN log)
        SELECT circle FROM seen WHERE length(payload) > 0 UNION SELECT id FROM log WHERE NOT EXISTS (SELECT 1 FROM seen)
        """,
        row => row.GetString(0),
        (long)record.Sequence,
        record.Conversation);

    /// <summary>Drops the ciphertext of a deleted event, which the device's keys may still open.</summary>
    public static void DropPayload(Sql sql, ReceivedEvent erased) => sql.Execute(
        """
        UPDATE journal SET payload = x'' WHERE is_lasting = 0 AND first_sequence = @p0
          AND +circle IN (SELECT id FROM circle WHERE conversation = @p1)
        """,
        (long)erased.Sequence,
        erased.Conversation);

    /// <summary>Drops the expired payloads, and the messages before a sequence.</summary>
    public static void Prune(Sql sql, ulong before, long nowMs)
    {
        sql.Execute("DELETE FROM journal WHERE is_lasting = 0 AND first_sequence < @p0", (long)before);
        sql.Execute("UPDATE journal SET payload = x'', expires_ms = 0 WHERE expires_ms > 0 AND expires_ms <= @p0", nowMs);
    }

    private static LoggedEntry ReadRow(DbDataReader row) => new()
    {
        Sequence = (ulong)row.GetInt64("first_sequence"),
        Stamp = UnsafeByteOperations.UnsafeWrap((byte[])row["stamp"]),
        Entry = new SignedEntry
        {
            Signature = UnsafeByteOperations.UnsafeWrap((byte[])row["signature"]),
            Body = UnsafeByteOperations.UnsafeWrap((byte[])row["body"]),
            Payload = UnsafeByteOperations.UnsafeWrap((byte[])row["payload"]),
        },
    };
}
