using System.Data.Common;

namespace Vivim.Storage.Schemas;

/// <summary>Streams the rows of a table from one database into another. Each may be SQLite or PostgreSQL.</summary>
internal static class RowCopy
{
    /// <summary>Copies all rows, within the transactions that are open on the two connections.</summary>
    /// <param name="table">A name from the program, never from a file.</param>
    public static void Copy(DbConnection source, DbConnection target, string table, CancellationToken cancellation) =>
        Copy(source, target, table, "*", cancellation);

    /// <summary>Copies only the target's columns. During a rolling upgrade, a cluster's table may have more.</summary>
    public static void CopyKnownColumns(DbConnection source, DbConnection target, string table, CancellationToken cancellation) =>
        Copy(source, target, table, ListColumns(target, table), cancellation);

    private static string ListColumns(DbConnection database, string table)
    {
        using var select = database.CreateCommand();
        select.CommandText = $"SELECT * FROM {table} LIMIT 0";
        using var rows = select.ExecuteReader();
        return string.Join(", ", Enumerable.Range(0, rows.FieldCount).Select(rows.GetName).Select(Quote));
    }

    private static void Copy(
        DbConnection source, DbConnection target, string table, string columns, CancellationToken cancellation)
    {
        using var select = source.CreateCommand();
        select.CommandText = $"SELECT {columns} FROM {table}";
        using var rows = select.ExecuteReader();
        using var insert = CreateInsert(target, table, [.. Enumerable.Range(0, rows.FieldCount).Select(rows.GetName)]);
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            for (var i = 0; i < rows.FieldCount; i++) insert.Parameters[i].Value = rows.GetValue(i);
            insert.ExecuteNonQuery();
        }
    }

    private static DbCommand CreateInsert(DbConnection target, string table, List<string> columns)
    {
        var insert = target.CreateCommand();
        var names = columns.Select((_, i) => $"@p{i}").ToList();
        insert.CommandText =
            $"INSERT INTO {table} ({string.Join(", ", columns.Select(Quote))}) VALUES ({string.Join(", ", names)})";
        foreach (var name in names)
        {
            var parameter = insert.CreateParameter();
            parameter.ParameterName = name;
            insert.Parameters.Add(parameter);
        }

        return insert;
    }

    public static string Quote(string column) => $"\"{column.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
