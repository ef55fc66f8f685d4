using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Agents.Assistants.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Assistants.Tables;

/// <summary>Each person's budget, threads and messages.</summary>
internal static class ChatTables
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS chat_account (owner TEXT PRIMARY KEY, version BIGINT NOT NULL, record BYTEA NOT NULL);
        CREATE TABLE IF NOT EXISTS chat_thread (
          owner TEXT NOT NULL, id TEXT NOT NULL, record BYTEA NOT NULL, PRIMARY KEY (owner, id));
        CREATE TABLE IF NOT EXISTS chat_message (
          owner TEXT NOT NULL, thread TEXT NOT NULL, number BIGINT NOT NULL, record BYTEA NOT NULL,
          PRIMARY KEY (owner, thread, number));
        """;

    public static AccountRow ReadAccount(Sql sql, string owner) => sql.Query(
        "SELECT version, record FROM chat_account WHERE owner = @p0",
        row => new AccountRow(row.GetInt64("version"), AccountRecord.Parser.ParseFrom((byte[])row["record"])),
        owner).SingleOrDefault() ?? new AccountRow(0, new AccountRecord());

    public static List<ThreadRecord> ListThreads(Sql sql, string owner) => sql.Query(
        "SELECT record FROM chat_thread WHERE owner = @p0", row => ThreadRecord.Parser.ParseFrom((byte[])row[0]), owner);

    /// <summary>Lists the closed messages from one number to another, both included, oldest first.</summary>
    public static List<MessageRecord> ListMessages(Sql sql, string owner, string thread, ulong first, ulong last) =>
        sql.Query(
            "SELECT record FROM chat_message WHERE owner = @p0 AND thread = @p1 AND number BETWEEN @p2 AND @p3 "
                + "ORDER BY number",
            ReadMessage,
            [owner, thread, (long)first, (long)last]);

    /// <returns>False if another incarnation has written the person's rows. Nothing is written then.</returns>
    public static bool Write(Sql sql, ChatCommit commit)
    {
        var owner = commit.Owner;
        var changed = sql.ExecuteEach(
            """
            INSERT INTO chat_account (owner, version, record) VALUES (@p0, @p1, @p2) ON CONFLICT (owner) DO UPDATE
            SET version = excluded.version, record = excluded.record WHERE chat_account.version = excluded.version - 1
            """,
            [[owner, commit.Account.Version, commit.Account.Record.ToByteArray()]]);
        if (changed == 0) return false;

        var deleted = commit.Deleted.Select(object[] (id) => [owner, id]).ToList();
        sql.ExecuteEach("DELETE FROM chat_thread WHERE owner = @p0 AND id = @p1", deleted);
        sql.ExecuteEach("DELETE FROM chat_message WHERE owner = @p0 AND thread = @p1", deleted);
        sql.ExecuteEach(
            """
            INSERT INTO chat_thread (owner, id, record) VALUES (@p0, @p1, @p2)
            ON CONFLICT (owner, id) DO UPDATE SET record = excluded.record
            """,
            commit.Threads.Select(object[] (record) => [owner, record.Thread.Id, record.ToByteArray()]));
        sql.ExecuteEach(
            """
            INSERT INTO chat_message (owner, thread, number, record) VALUES (@p0, @p1, @p2, @p3)
            ON CONFLICT (owner, thread, number) DO UPDATE SET record = excluded.record
            """,
            commit.Messages.Select(
                object[] (row) => [owner, row.Thread, (long)row.Record.Message.Number, row.Record.ToByteArray()]));
        return true;
    }

    private static MessageRecord ReadMessage(DbDataReader row) => MessageRecord.Parser.ParseFrom((byte[])row[0]);
}
