using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>
/// Joins a circle and its successors into one history. Each event keeps the conversation of its own log, by which
/// archives and requests name it.
/// </summary>
internal static class LineageTable
{
    internal const string Schema = "CREATE TABLE lineage (conversation TEXT PRIMARY KEY, newest TEXT NOT NULL);";

    /// <summary>The condition that an event is in the same history as the conversation in a parameter.</summary>
    public static string Matches(string parameter) =>
        $"conversation IN (SELECT {parameter} UNION SELECT other.conversation FROM lineage one "
        + $"JOIN lineage other ON other.newest = one.newest WHERE one.conversation = {parameter})";

    public static void Link(Sql sql, string former, string newest)
    {
        sql.Execute("UPDATE lineage SET newest = @p1 WHERE newest = @p0", former, newest);
        sql.Execute("INSERT OR REPLACE INTO lineage (conversation, newest) VALUES (@p0, @p1), (@p1, @p1)", former, newest);
    }

    /// <summary>Returns null for a conversation that has only one circle.</summary>
    public static string? FindNewest(Sql sql, string conversation) =>
        sql.Query("SELECT newest FROM lineage WHERE conversation = @p0", row => row.GetString(0), conversation)
            .SingleOrDefault();

    /// <summary>Lists the conversations that one has replaced.</summary>
    public static List<string> ListFormer(Sql sql, string newest) => sql.Query(
        "SELECT conversation FROM lineage WHERE newest = @p0 AND conversation <> @p0", row => row.GetString(0), newest);
}
