using System.Data.Common;
using System.Globalization;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>The numbers of the events that a journal holds of one actor.</summary>
public sealed record JournalRange(string Actor, long Lowest, long Highest);

/// <summary>Reads and writes the rows of an actor's journal, in SQLite and in PostgreSQL.</summary>
public static class JournalRows
{
    /// <summary>The table in a journal's SQLite file.</summary>
    public const string FileTable = "journal";

    internal const int ColumnCount = 8;

    /// <summary>All but the row's number, which each database gives by itself.</summary>
    private const string Columns = "deleted, persistence_id, sequence_number, created, message, manifest, identifier, writer_uuid";

    internal static List<JournalRange> ListRanges(SqlDatabase database, string table) => database.Query(
        $"""
        SELECT persistence_id, min(sequence_number) AS lowest, max(sequence_number) AS highest FROM {table}
        GROUP BY persistence_id
        """,
        row => new JournalRange((string)row["persistence_id"], (long)row["lowest"], (long)row["highest"]));

    internal static List<object[]> Read(Sql sql, string table, string actor, long after, long last) => sql.Query(
        $"""
        SELECT {Columns} FROM {table} WHERE persistence_id = @p0 AND sequence_number > @p1 AND sequence_number <= @p2
        ORDER BY sequence_number
        """,
        ReadRow,
        actor,
        after,
        last);

    /// <summary>Adds the rows that the journal lacks.</summary>
    internal static void Insert(Sql sql, string table, IEnumerable<object[]> rows) => sql.ExecuteEach(
        $"INSERT INTO {table} ({Columns}) VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7) ON CONFLICT DO NOTHING",
        rows.Select(row => (object[])[Convert.ToBoolean(row[0], CultureInfo.InvariantCulture), .. row[1..]]));

    /// <summary>Copies a journal within the open transactions. A cluster's journal takes events only in their order.</summary>
    internal static void Copy(DbConnection source, string from, DbConnection target, string to, CancellationToken cancellation)
    {
        using var select = source.CreateCommand();
        select.CommandText = $"SELECT {Columns} FROM {from} ORDER BY persistence_id, sequence_number";
        using var rows = select.ExecuteReader();
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            Insert(new Sql(target, null), to, [ReadRow(rows)]);
        }
    }

    private static object[] ReadRow(DbDataReader reader)
    {
        var row = new object[ColumnCount];
        reader.GetValues(row);
        return row;
    }
}
