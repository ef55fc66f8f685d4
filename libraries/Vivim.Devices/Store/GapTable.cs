using System.Data;
using System.Data.Common;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>Names an entry in a way that its sender's and its readers' devices share.</summary>
internal sealed record EntrySlot(string Conversation, string Sender, ulong Sequence)
{
    public const string Condition = "conversation = @p0 AND sender = @p1 AND sequence = @p2";

    public object[] ToValues() => [Conversation, Sender, (long)Sequence];
}

/// <summary>An entry that this device could not read.</summary>
/// <param name="Id">Of its placeholder among the events.</param>
/// <param name="Key">The did:key that has signed the entry.</param>
/// <param name="Attempts">How often the device has asked for it.</param>
internal sealed record Gap(string Id, EntrySlot Slot, string Key, bool IsByAgent, int Attempts);

/// <summary>The entries that are missing, and when to ask for each.</summary>
internal static class GapTable
{
    public const int MaxAttempts = 12;

    internal const string Schema = """
        CREATE TABLE gap (
          id TEXT PRIMARY KEY, conversation TEXT NOT NULL, sender TEXT NOT NULL, sequence INTEGER NOT NULL,
          key TEXT NOT NULL, is_by_agent INTEGER NOT NULL, attempts INTEGER NOT NULL, due_ms INTEGER NOT NULL,
          UNIQUE (sender, conversation, sequence));
        """;

    private const int MaxPauseDays = 32;
    private const string Select = "SELECT id, conversation, sender, sequence, key, is_by_agent, attempts FROM gap WHERE";

    /// <summary>Adds a gap with its placeholder, unless the device has the entry's event.</summary>
    public static void Open(Sql sql, Gap gap, EventRow placeholder)
    {
        if (EventTable.Find(sql, gap.Slot) is not null || Find(sql, gap.Slot) is not null) return;
        if (DeletedChatTable.Covers(sql, placeholder.Record)) return;
        EventTable.Add(sql, placeholder);
        sql.Execute(
            """
            INSERT OR REPLACE INTO gap (conversation, sender, sequence, id, key, is_by_agent, attempts, due_ms)
            VALUES (@p0, @p1, @p2, @p3, @p4, @p5, 0, 0)
            """,
            [.. gap.Slot.ToValues(), gap.Id, gap.Key, gap.IsByAgent ? 1 : 0]);
    }

    /// <summary>Removes a gap with its placeholder, if there is one.</summary>
    public static void Close(Sql sql, EntrySlot slot)
    {
        if (Find(sql, slot) is { } gap) EventTable.Remove(sql, gap.Id);
    }

    public static Gap? Find(Sql sql, EntrySlot slot) =>
        sql.Query($"{Select} {EntrySlot.Condition}", ReadRow, slot.ToValues()).SingleOrDefault();

    /// <summary>Returns Unspecified unless the id is a placeholder's.</summary>
    public static GapState ReadState(Sql sql, string id) => sql.Query($"{Select} id = @p0", ReadRow, id) switch
    {
        [{ Attempts: 0 }] => GapState.Open,
        [{ Attempts: < MaxAttempts }] => GapState.Requested,
        [_] => GapState.Lost,
        _ => GapState.Unspecified,
    };

    /// <summary>Lists the other people's entries to ask for, newest first. A stranger is not asked.</summary>
    public static List<Gap> ListDue(Sql sql, string self, long nowMs) => sql.Query(
        $"{Select} sender <> @p0 AND due_ms <= @p1 AND attempts < {MaxAttempts} AND {EventTable.IsAccepted} "
            + "ORDER BY sequence DESC",
        ReadRow,
        self,
        nowMs);

    /// <summary>Counts a request. The pause before the next one begins at a day, and doubles.</summary>
    public static void MarkRequested(Sql sql, IEnumerable<Gap> gaps, long nowMs) => sql.ExecuteEach(
        "UPDATE gap SET attempts = attempts + 1, due_ms = @p1 WHERE id = @p0",
        gaps.Select(object[] (gap) =>
            [gap.Id, nowMs + (Math.Min(1L << gap.Attempts, MaxPauseDays) * TimeSpan.MillisecondsPerDay)]));

    /// <summary>Ends the pauses of one sender's gaps.</summary>
    public static void MakeDue(Sql sql, string sender) => sql.Execute("UPDATE gap SET due_ms = 0 WHERE sender = @p0", sender);

    /// <summary>Whether a later entry of the same sender is missing that could be a deletion, which never expires.</summary>
    public static bool MayHideDeletion(Sql sql, EntrySlot slot) => sql.Number(
        $"""
        SELECT count(*) FROM gap g JOIN event e ON e.id = g.id
        WHERE g.{LineageTable.Matches("@p0")} AND g.sender = @p1 AND g.sequence > @p2 AND e.expires_ms = 0
        """,
        slot.ToValues()) > 0;

    public static void Remove(Sql sql, string id) => sql.Execute("DELETE FROM gap WHERE id = @p0", id);

    private static Gap ReadRow(DbDataReader row) => new(
        row.GetString("id"),
        new EntrySlot(row.GetString("conversation"), row.GetString("sender"), (ulong)row.GetInt64("sequence")),
        row.GetString("key"),
        row.GetInt64("is_by_agent") != 0,
        row.GetInt32("attempts"));
}
