using System.Data.Common;
using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>How far a node has logged a stream.</summary>
/// <param name="Id">The id of the last entry. At first it is a random id that no entry has.</param>
/// <param name="AtMs">The time of that entry.</param>
/// <param name="Version">The schema's version, for which alone the logged rows make sense.</param>
public sealed record LogPosition(string Node, string Stream, Hash256 Id, long AtMs, long Version);

/// <summary>
/// The two tables in which a database notes what the backup log still lacks, and the triggers that fill them.
/// <c>backup_position</c> has a row for each node and stream. For each such row, a trigger adds the key of every changed
/// row to <c>backup_change</c>, in the transaction that makes the change. So no crash can lose a note, and even a node of
/// an older release leaves them.
/// </summary>
public static class ChangeTables
{
    internal const string PositionSchema = """
        CREATE TABLE IF NOT EXISTS backup_position (
          node TEXT NOT NULL, stream TEXT NOT NULL, id BYTEA NOT NULL, at_ms BIGINT NOT NULL, version BIGINT NOT NULL,
          PRIMARY KEY (stream, node))
        """;

    internal const string InsertPosition =
        "INSERT INTO backup_position (node, stream, id, at_ms, version) VALUES (@p0, @p1, @p2, @p3, @p4)";

    /// <summary>Reads the positions that a file of a backup had when it was copied.</summary>
    public static List<LogPosition> ReadPositions(string file)
    {
        using var connection = SqliteDatabase.OpenReader(file);
        return ReadPositions(new Sql(connection, null), isShared: false);
    }

    /// <summary>Reads all positions. A database that was never logged has none.</summary>
    internal static List<LogPosition> ReadPositions(Sql sql, bool isShared) => Exist(sql, isShared)
        ? sql.Query("SELECT node, stream, id, at_ms, version FROM backup_position", ReadPosition)
        : [];

    internal static LogPosition ReadPosition(DbDataReader row) => new(
        (string)row["node"], (string)row["stream"], new Hash256((byte[])row["id"]), (long)row["at_ms"], (long)row["version"]);

    internal static bool Exist(Sql sql, bool isShared) => sql.Number(isShared
        ? "SELECT count(*) FROM pg_class WHERE relname = 'backup_position' AND pg_table_is_visible(oid)"
        : "SELECT count(*) FROM sqlite_schema WHERE name = 'backup_position' AND type = 'table'") > 0;

    /// <summary>Writes positions into an export.</summary>
    internal static void WritePositions(Sql export, IEnumerable<LogPosition> positions)
    {
        export.Execute(PositionSchema);
        export.ExecuteEach(InsertPosition, positions.Select(ToValues));
    }

    internal static object[] ToValues(LogPosition position) =>
        [position.Node, position.Stream, position.Id.ToArray(), position.AtMs, position.Version];

    /// <summary>Removes the tables and triggers from a file, and whatever else hides behind their prefix.</summary>
    internal static void Drop(string file)
    {
        using var connection = new SqliteConnection(SqliteDatabase.ConnectionString(file));
        connection.Open();
        var sql = new Sql(connection, null);
        var things = sql.Query(
            $"SELECT type, name FROM sqlite_schema WHERE lower(name) GLOB '{SqliteSchema.LogPrefix}*' ORDER BY type = 'table'",
            row => $"{row["type"]} IF EXISTS {RowCopy.Quote((string)row["name"])}");
        foreach (var thing in things) sql.Execute($"DROP {thing}");
    }
}
