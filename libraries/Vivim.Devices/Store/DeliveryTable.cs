using System.Data;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>The receipts and failures of the person's own messages, and the receipts that this device owes.</summary>
internal static class DeliveryTable
{
    /// <summary>A receipt names a message by this many bytes of its id.</summary>
    public const int PrefixBytes = 8;

    internal const string Schema = """
        CREATE TABLE receipt (prefix TEXT NOT NULL, person TEXT NOT NULL, PRIMARY KEY (prefix, person)) WITHOUT ROWID;
        CREATE TABLE owed_receipt (message TEXT PRIMARY KEY, conversation TEXT NOT NULL, sender TEXT NOT NULL);
        CREATE TABLE failure (message TEXT PRIMARY KEY, reason TEXT NOT NULL);
        """;

    public static string PrefixOf(string id) => id[..(2 * PrefixBytes)];

    /// <returns>False if the device had the receipt.</returns>
    public static bool AddReceipt(Sql sql, string prefix, string person) =>
        sql.ExecuteEach("INSERT OR IGNORE INTO receipt (prefix, person) VALUES (@p0, @p1)", [[prefix, person]]) > 0;

    public static List<string> ListConfirmers(Sql sql, string id) =>
        sql.Query("SELECT person FROM receipt WHERE prefix = @p0", row => row.GetString(0), PrefixOf(id));

    public static void Owe(Sql sql, string id, string conversation, string sender) => sql.ExecuteEach(
        "INSERT OR IGNORE INTO owed_receipt (message, conversation, sender) VALUES (@p0, @p1, @p2)",
        [[id, conversation, sender]]);

    /// <summary>Lists the messages to confirm, by their senders. They wait until their conversation is known as active.</summary>
    public static ILookup<string, string> ListOwed(Sql sql) => sql.Query(
            $"SELECT sender, message FROM owed_receipt WHERE {EventTable.IsAccepted} "
                + "AND conversation IN (SELECT conversation FROM circle WHERE status = 1)",
            row => (Sender: row.GetString("sender"), Message: row.GetString("message")))
        .ToLookup(owed => owed.Sender, owed => owed.Message);

    public static void ClearOwed(Sql sql, IEnumerable<string> ids) =>
        sql.ExecuteEach("DELETE FROM owed_receipt WHERE message = @p0", ids.Select(object[] (id) => [id]));

    public static void Fail(Sql sql, string id, string reason) =>
        sql.Execute("INSERT OR REPLACE INTO failure (message, reason) VALUES (@p0, @p1)", id, reason);

    public static string? FindFailure(Sql sql, string id) =>
        sql.Query("SELECT reason FROM failure WHERE message = @p0", row => row.GetString(0), id).SingleOrDefault();

    public static void Remove(Sql sql, string id)
    {
        sql.Execute("DELETE FROM receipt WHERE prefix = @p0", PrefixOf(id));
        sql.Execute("DELETE FROM failure WHERE message = @p0", id);
        ClearOwed(sql, [id]);
    }
}
