namespace Vivim.Social.Tables;

/// <summary>Conditions that leave out what is taken down. Without takedowns, SQLite skips their subqueries.</summary>
internal static class TakedownSql
{
    /// <param name="name">A column with the number of a post or a person.</param>
    public static string Allows(string name) => Not($"SELECT hash FROM name t WHERE t.id = {name}");

    /// <param name="cursor">A column with the key of a text, which may be taken down by its CID.</param>
    public static string AllowsText(string cursor) => Not($"SELECT digest FROM document_digest t WHERE t.cursor = {cursor}");

    private static string Not(string hash) => $"CASE WHEN has_takedowns() THEN NOT is_taken_down(({hash})) ELSE 1 END";
}
