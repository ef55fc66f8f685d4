using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>A column of a table.</summary>
/// <param name="Type">As the schema declares it.</param>
internal sealed record TableColumn(string Name, string Type)
{
    public string Quoted => RowCopy.Quote(Name);
}

/// <summary>The columns of a table, as this release knows them.</summary>
/// <param name="Keys">The primary key, in its order.</param>
/// <param name="Values">The other columns.</param>
internal sealed record TableShape(string Name, IReadOnlyList<TableColumn> Keys, IReadOnlyList<TableColumn> Values)
{
    /// <summary>The most columns of a primary key that a change can name.</summary>
    public const int MaxKeys = 4;

    /// <summary>Reads the shapes from the migrations, which make the same columns in SQLite and PostgreSQL.</summary>
    /// <param name="tables">Null for all.</param>
    /// <exception cref="ArgumentException">A migration fails, or a table has no suitable key.</exception>
    public static List<TableShape> Read(Schema schema, IEnumerable<string>? tables)
    {
        using var fresh = new SqliteConnection("Data Source=:memory:;Pooling=False");
        fresh.Open();
        var sql = new Sql(fresh, null);
        foreach (var migration in schema.Migrations) Apply(fresh, migration);
        tables ??= sql.Query("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid", row => row.GetString(0));
        return [.. tables.Select(table => Read(sql, table))];
    }

    private static void Apply(SqliteConnection connection, Migration migration)
    {
        try
        {
            connection.Execute(migration.Sql);
        }
        catch (SqliteException e)
        {
            throw new ArgumentException($"the migration {migration.Version} fails: {e.Message}", e);
        }
    }

    private static TableShape Read(Sql sql, string table)
    {
        var keys = ListColumns("pk > 0 ORDER BY pk");
        return keys.Count is > 0 and <= MaxKeys
            ? new TableShape(table, keys, ListColumns("pk = 0 ORDER BY cid"))
            : throw new ArgumentException($"the table {table} needs a primary key of at most {MaxKeys} columns, for the backups");

        List<TableColumn> ListColumns(string clause) => sql.Query(
            $"SELECT name, type FROM pragma_table_info(@p0) WHERE {clause}",
            row => new TableColumn((string)row["name"], (string)row["type"]),
            table);
    }
}
