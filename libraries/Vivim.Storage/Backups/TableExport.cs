using System.Data.Common;
using Vivim.Protocol;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>
/// Carries a part's tables through a backup, whether they live in SQLite or in PostgreSQL (docs/decisions/node.md).
/// A restore only puts the exported file into the data folder. The part imports it when the node starts.
/// </summary>
/// <param name="name">Lower-case letters, digits and underscores.</param>
/// <param name="schema">The schema of the part's database.</param>
/// <param name="tables">The tables whose rows a backup holds.</param>
public class TableExport(string name, Schema schema, IReadOnlyList<string> tables)
{
    private const string Suffix = ".export.db";

    /// <summary>The exported file. The part declares it among its files.</summary>
    public DatabaseFile File { get; } = new(name + Suffix, schema) { Remedy = "copy it from the backup again" };

    /// <summary>The tables in the node's database.</summary>
    private protected IReadOnlyList<string> Tables => tables;

    /// <summary>Lists the tables that migrations leave behind, oldest first.</summary>
    /// <exception cref="ArgumentException">A migration fails, or the log cannot hold a table.</exception>
    public static List<string> ListTables(Schema schema) => TableShape.Read(schema, tables: null).ConvertAll(table => table.Name);

    /// <summary>Describes the tables for the backup log, in which they have a stream of the export's name.</summary>
    public LoggedTables ToLogged(SqlDatabase reader, SqlDatabase writer) => new(name, schema, tables, reader, writer);

    /// <summary>Whether a database has none of the rows.</summary>
    public bool IsEmpty(Sql sql) => tables.All(table => sql.Query($"SELECT 1 FROM {table} LIMIT 1", _ => true).Count == 0);

    /// <summary>Writes the rows of one moment into a new, durable file in a folder, with their place in the log.</summary>
    public void Write(SqlDatabase source, string folder, CancellationToken cancellation)
    {
        var path = Path.Combine(folder, File.Name);
        using (var export = SqliteDatabase.OpenWriter(path, schema))
        {
            export.Execute("PRAGMA journal_mode = DELETE");
            using var transaction = export.BeginTransaction();
            source.Use(connection =>
            {
                using var snapshot = source.BeginSnapshot(connection);
                var positions = ChangeTables.ReadPositions(new Sql(connection, snapshot), source is SharedDatabase);
                ChangeTables.WritePositions(new Sql(export, transaction), positions.Where(one => one.Stream == name));
                CopyOut(connection, export, cancellation);
                return true;
            });
            transaction.Commit();
        }

        DurableFile.Sync(path);
    }

    /// <summary>Migrates the file in a folder, and imports all its rows in one transaction.</summary>
    /// <param name="adjust">Changes the imported rows before anybody can see them.</param>
    /// <returns>False if the target has rows already. They may be newer, so nothing is imported.</returns>
    public bool TryImport(string folder, SqlDatabase target, Action<Sql>? adjust, CancellationToken cancellation)
    {
        using var export = SqliteDatabase.OpenWriter(Path.Combine(folder, File.Name), schema);
        return target.Use(Import);

        bool Import(DbConnection connection)
        {
            using var transaction = connection.BeginTransaction();
            var sql = new Sql(connection, transaction);
            target.Exclude(sql, File.Name);
            if (!IsEmpty(sql)) return false;
            CopyIn(export, connection, cancellation);
            adjust?.Invoke(sql);
            transaction.Commit();
            return true;
        }
    }

    /// <summary>Whether a name from a manifest is that of an export. No such name can leave its folder.</summary>
    internal static bool IsFileName(string name) =>
        name.EndsWith(Suffix, StringComparison.Ordinal)
        && name[..^Suffix.Length].All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');

    private protected virtual void CopyOut(DbConnection source, DbConnection export, CancellationToken cancellation)
    {
        foreach (var table in tables) RowCopy.CopyKnownColumns(source, export, table, cancellation);
    }

    private protected virtual void CopyIn(DbConnection export, DbConnection target, CancellationToken cancellation)
    {
        foreach (var table in tables) RowCopy.Copy(export, target, table, cancellation);
    }
}
