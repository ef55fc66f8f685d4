using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>How far the person has deleted each chat for themselves. No log or archive brings those messages back.</summary>
internal static class DeletedChatTable
{
    internal const string Schema = "CREATE TABLE deleted_chat (conversation TEXT PRIMARY KEY, through INTEGER NOT NULL);";

    public static void Add(Sql sql, string conversation, ulong through) => sql.Execute(
        """
        INSERT INTO deleted_chat (conversation, through) VALUES (@p0, @p1)
        ON CONFLICT DO UPDATE SET through = max(through, excluded.through)
        """,
        conversation,
        (long)through);

    /// <summary>Whether an event lies in the deleted part of its chat.</summary>
    public static bool Covers(Sql sql, ReceivedEvent record) => sql.Number(
        $"SELECT count(*) FROM deleted_chat WHERE through >= @p1 AND {LineageTable.Matches("@p0")}",
        record.Conversation,
        (long)record.Sequence) > 0;
}
