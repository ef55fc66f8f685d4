using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>The messages that a program has not yet handled. A cursor would skip one that arrives late.</summary>
internal static class InboxTable
{
    /// <summary>The name of the store's <see cref="V1.InboxState"/>.</summary>
    public const string RecordName = "inbox";

    internal const string Schema = """
        CREATE TABLE inbox (message TEXT PRIMARY KEY, sequence INTEGER NOT NULL) WITHOUT ROWID;
        CREATE INDEX inbox_order ON inbox (sequence);
        """;

    /// <summary>Adds a message unless the store has its event. Call it in the transaction that then adds the event.</summary>
    public static void AddIfUnknown(Sql sql, ReceivedEvent message) => sql.Execute(
        "INSERT OR IGNORE INTO inbox (message, sequence) SELECT @p0, @p1 WHERE NOT EXISTS (SELECT 1 FROM event WHERE id = @p0)",
        message.Id,
        (long)message.Sequence);

    /// <summary>Returns the id of the oldest message, or null.</summary>
    public static string? FindOldest(Sql sql) =>
        sql.Query("SELECT message FROM inbox ORDER BY sequence LIMIT 1", row => row.GetString(0)).SingleOrDefault();

    public static void Remove(Sql sql, string id) => sql.Execute("DELETE FROM inbox WHERE message = @p0", id);
}
