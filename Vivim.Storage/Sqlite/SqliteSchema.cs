using Microsoft.Data.Sqlite;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Compares a database's tables, indexes, triggers and views with those that a script of ours makes, word for word: a trigger that somebody
/// has put into a file would run whenever the node writes to it.
/// </summary>
public static class SqliteSchema
{
    /// <summary>Null where the database has what the script makes and nothing else; otherwise a sentence saying what differs.</summary>
    /// <param name="script">The statements by which the program makes the database.</param>
    /// <exception cref="SqliteException">The database cannot be read.</exception>
    public static string? Difference(SqliteConnection connection, string script)
    {
        using var fresh = new SqliteConnection("Data Source=:memory:;Pooling=False");
        fresh.Open();
        fresh.Execute(script);
        var (found, own) = (Read(connection), Read(fresh));
        var added = found.Keys.FirstOrDefault(name => !own.ContainsKey(name));
        if (added is not null) return $"it has the {added}, which this program has not made";
        if (own.Keys.FirstOrDefault(name => !found.ContainsKey(name)) is { } missing) return $"it lacks the {missing}";
        var changed = own.Keys.FirstOrDefault(name => found[name] != own[name]);
        return changed is null ? null : $"its {changed} is another than this program makes";
    }

    /// <summary>The statement that made each thing, by kind and name.</summary>
    private static SortedDictionary<string, string?> Read(SqliteConnection connection)
    {
        var things = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        using var command = connection.Statement("SELECT type || ' ' || name, sql FROM sqlite_schema", 0);
        using var rows = command.ExecuteReader();
        while (rows.Read()) things[rows.GetString(0)] = rows.IsDBNull(1) ? null : rows.GetString(1);
        return things;
    }
}
