using System.Data.Common;
using System.Text;
using Vivim.Protocol.Encoding;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>
/// The body of a log entry with changed rows of one table. It has each row as it is now, or its key if it is gone, so
/// applying it twice does no harm.
/// </summary>
internal static class RowBatch
{
    /// <summary>The column of a query's result that tells whether the row still exists.</summary>
    public const string ExistsColumn = "row_exists";

    private const int TargetBytes = 1 << 20;
    private const int MaxNameBytes = 64;
    private const int MaxColumns = 256;

    private enum Kind : byte
    {
        Null,
        Integer,
        Real,
        Text,
        Blob,
    }

    /// <summary>Encodes rows in bodies of about 1 MiB.</summary>
    /// <param name="rows">Each has the table's keys, its other columns, and <see cref="ExistsColumn"/>.</param>
    public static IEnumerable<byte[]> Encode(TableShape table, DbDataReader rows)
    {
        List<TableColumn> columns = [.. table.Keys, .. table.Values];
        var writer = new CanonicalWriter();
        while (rows.Read())
        {
            if (writer.Written.IsEmpty)
            {
                writer.Text(table.Name).U8((byte)table.Keys.Count).U32((uint)columns.Count);
                foreach (var column in columns) writer.Text(column.Name);
            }

            var exists = rows.GetBoolean(columns.Count);
            writer.U8(exists ? (byte)1 : (byte)0);
            for (var i = 0; i < (exists ? columns.Count : table.Keys.Count); i++) WriteValue(writer, rows.GetValue(i));
            if (writer.Written.Length < TargetBytes) continue;
            yield return writer.ToArray();
            writer.Clear();
        }

        if (!writer.Written.IsEmpty) yield return writer.ToArray();
    }

    /// <summary>Applies a body to a SQLite file.</summary>
    /// <param name="deletes">Whether to delete the rows that are gone.</param>
    /// <exception cref="MalformedException">It is no such body.</exception>
    public static void Apply(Sql sql, ReadOnlySpan<byte> body, bool deletes)
    {
        var reader = new CanonicalReader(body);
        var table = RowCopy.Quote(reader.Text(MaxNameBytes));
        int keys = reader.U8();
        var columns = new string[reader.Count(MaxColumns, minimumSize: sizeof(uint))];
        for (var i = 0; i < columns.Length; i++) columns[i] = RowCopy.Quote(reader.Text(MaxNameBytes));

        List<object[]> present = [];
        List<object[]> gone = [];
        while (reader.Remaining > 0)
        {
            var exists = reader.U8() != 0;
            var row = new object[exists ? columns.Length : keys];
            for (var i = 0; i < row.Length; i++) row[i] = ReadValue(ref reader);
            (exists ? present : gone).Add(row);
        }

        var isKey = string.Join(" AND ", columns.Take(keys).Select((column, i) => $"{table}.{column} = @p{i}"));
        if (deletes) sql.ExecuteEach($"DELETE FROM {table} WHERE {isKey}", gone);

        // A row that this displaces from a unique index has changed too, so the batch has it.
        var values = string.Join(", ", columns.Select((_, i) => $"@p{i}"));
        sql.ExecuteEach($"INSERT OR REPLACE INTO {table} ({string.Join(", ", columns)}) VALUES ({values})", present);
    }

    public static void WriteValue(CanonicalWriter writer, object value) => _ = value switch
    {
        DBNull => writer.U8((byte)Kind.Null),
        long number => writer.U8((byte)Kind.Integer).I64(number),
        int number => writer.U8((byte)Kind.Integer).I64(number),
        bool flag => writer.U8((byte)Kind.Integer).I64(flag ? 1 : 0),
        double real => writer.U8((byte)Kind.Real).I64(BitConverter.DoubleToInt64Bits(real)),
        string text => writer.U8((byte)Kind.Text).Bytes(Encoding.UTF8.GetBytes(text)),
        byte[] blob => writer.U8((byte)Kind.Blob).Bytes(blob),
        _ => throw new NotSupportedException($"A table in a backup cannot have a column of the type {value.GetType()}."),
    };

    public static object ReadValue(ref CanonicalReader reader) => (Kind)reader.U8() switch
    {
        Kind.Null => DBNull.Value,
        Kind.Integer => reader.I64(),
        Kind.Real => BitConverter.Int64BitsToDouble(reader.I64()),
        Kind.Text => Encoding.UTF8.GetString(reader.Bytes(int.MaxValue)),
        Kind.Blob => reader.Bytes(int.MaxValue).ToArray(),
        var other => throw new MalformedException($"a value has the unknown kind {other}"),
    };
}
