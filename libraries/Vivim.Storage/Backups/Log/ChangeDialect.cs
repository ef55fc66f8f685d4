using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>The statements for the <see cref="ChangeTables"/> in which SQLite and PostgreSQL differ.</summary>
internal abstract class ChangeDialect
{
    /// <summary>Selects a node's changes of one stream.</summary>
    public const string IsOwn = "node = @p0 AND stream = @p1";

    public static ChangeDialect Of(SqlDatabase database) => database is SharedDatabase ? new Postgres() : new Sqlite();

    /// <summary>Creates the tables and a stream's triggers, as far as they are missing.</summary>
    /// <returns>Whether a table had no trigger, so that its earlier changes are unknown.</returns>
    public abstract bool Install(Sql sql, string stream, IReadOnlyList<TableShape> tables);

    /// <summary>Waits for the transactions that have changed rows without seeing a new position.</summary>
    public abstract void AwaitWriters(Sql sql);

    /// <summary>The query for <see cref="RowBatch.Encode"/>. Its parameters are the node and the stream.</summary>
    public abstract string SelectChanged(TableShape table);

    private static string ListKeyColumns(int count) => string.Join(", ", Enumerable.Range(1, count).Select(i => $"key{i}"));

    private static string CreateChangeTable(string keyType) =>
        "CREATE TABLE IF NOT EXISTS backup_change (node TEXT NOT NULL, stream TEXT NOT NULL, name TEXT NOT NULL, "
        + $"{string.Join(", ", Enumerable.Range(1, TableShape.MaxKeys).Select(i => $"key{i} {keyType}"))})";

    /// <param name="row">OLD or NEW.</param>
    private static string ListKeys(TableShape table, string row) =>
        string.Join(", ", table.Keys.Select(key => $"{row}.{key.Quoted}"));

    private static string Note(string stream, TableShape table, string keys, string condition = "TRUE") =>
        $"INSERT INTO backup_change (node, stream, name, {ListKeyColumns(table.Keys.Count)}) "
        + $"SELECT node, stream, '{table.Name}', {keys} FROM backup_position WHERE stream = '{stream}' AND {condition};";

    private static string HasNewKey(TableShape table) => $"({ListKeys(table, "OLD")}) <> ({ListKeys(table, "NEW")})";

    /// <param name="keys">The expressions for the keys of the change <c>c</c>.</param>
    /// <param name="join">Joins the row <c>t</c>, given the condition on it.</param>
    private static string Select(TableShape table, List<string> keys, Func<string, string> join)
    {
        var columns = keys.Concat(table.Values.Select(column => $"t.{column.Quoted}"));
        var isRow = string.Join(" AND ", table.Keys.Zip(keys, (column, key) => $"t.{column.Quoted} = {key}"));
        return $"""
            SELECT {string.Join(", ", columns)}, t.{table.Keys[0].Quoted} IS NOT NULL AS {RowBatch.ExistsColumn}
            FROM (SELECT DISTINCT {ListKeyColumns(keys.Count)} FROM backup_change WHERE {IsOwn} AND name = '{table.Name}') c
            {join(isRow)}
            """;
    }

    private sealed class Sqlite : ChangeDialect
    {
        /// <remarks>The triggers are made anew, because the check of the file's schema leaves them out.</remarks>
        public override bool Install(Sql sql, string stream, IReadOnlyList<TableShape> tables)
        {
            sql.Execute($"{ChangeTables.PositionSchema}; {CreateChangeTable("BLOB")}");
            var wasMissing = false;
            foreach (var table in tables)
            {
                var noteNew = Note(stream, table, ListKeys(table, "NEW"));
                Replace(table, "insert", noteNew);
                Replace(table, "update", noteNew + Note(stream, table, ListKeys(table, "OLD"), HasNewKey(table)));
                Replace(table, "delete", Note(stream, table, ListKeys(table, "OLD")));
            }

            return wasMissing;

            void Replace(TableShape table, string operation, string body)
            {
                var name = $"{SqliteSchema.LogPrefix}{stream}_{table.Name}_{operation}";
                wasMissing |= sql.Number("SELECT count(*) FROM sqlite_schema WHERE name = @p0", name) == 0;
                sql.Execute($"DROP TRIGGER IF EXISTS {name}");
                sql.Execute($"CREATE TRIGGER {name} AFTER {operation} ON {table.Name} BEGIN {body} END");
            }
        }

        /// <remarks>A file has one writer at a time.</remarks>
        public override void AwaitWriters(Sql sql)
        {
        }

        public override string SelectChanged(TableShape table) => Select(
            table, [.. table.Keys.Select((_, i) => $"c.key{i + 1}")], isRow => $"LEFT JOIN {table.Name} t ON {isRow}");
    }

    private sealed class Postgres : ChangeDialect
    {
        /// <summary>Writers queue behind a statement that waits for a table's lock, so it gives way, and is tried again.</summary>
        private const string GiveWay = "SET LOCAL lock_timeout = 200";

        public override bool Install(Sql sql, string stream, IReadOnlyList<TableShape> tables)
        {
            sql.Execute("SELECT pg_advisory_xact_lock(hashtext('vivim'), hashtext('migration'))");
            sql.Execute(GiveWay);
            if (!ChangeTables.Exist(sql, isShared: true))
            {
                sql.Execute($"{ChangeTables.PositionSchema}; {CreateChangeTable("TEXT")}");
                sql.Execute("CREATE INDEX backup_change_by_node ON backup_change (node, stream, name)");
            }

            var bare = tables.Where(table => !HasTrigger(sql, table)).ToList();
            foreach (var table in bare) sql.Execute(CreateTrigger(stream, table));
            return bare.Count > 0;
        }

        /// <remarks>Each trigger locks the table of changes until its commit, even if it has added no row.</remarks>
        public override void AwaitWriters(Sql sql) => sql.Execute($"{GiveWay}; LOCK TABLE backup_change IN SHARE MODE");

        /// <remarks>The limit forces one look into the index for each key. The planner might otherwise scan the table.</remarks>
        public override string SelectChanged(TableShape table) => Select(
            table,
            [.. table.Keys.Select((key, i) => $"CAST(c.key{i + 1} AS {key.Type})")],
            isRow => $"LEFT JOIN LATERAL (SELECT * FROM {table.Name} t WHERE {isRow} LIMIT 1) t ON TRUE");

        private static bool HasTrigger(Sql sql, TableShape table) => sql.Number(
            "SELECT count(*) FROM pg_trigger WHERE tgname = 'backup_note' AND tgrelid = to_regclass(@p0)", table.Name) > 0;

        private static string CreateTrigger(string stream, TableShape table)
        {
            return $"""
                CREATE OR REPLACE FUNCTION backup_note_{table.Name}() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                  IF TG_OP <> 'DELETE' THEN {NoteKeyOf("NEW")} END IF;
                  IF TG_OP = 'DELETE' OR (TG_OP = 'UPDATE' AND {HasNewKey(table)}) THEN {NoteKeyOf("OLD")} END IF;
                  RETURN NULL;
                END $$;
                CREATE TRIGGER backup_note AFTER INSERT OR UPDATE OR DELETE ON {table.Name}
                  FOR EACH ROW EXECUTE FUNCTION backup_note_{table.Name}()
                """;

            string NoteKeyOf(string row) =>
                Note(stream, table, string.Join(", ", table.Keys.Select(key => $"CAST({row}.{key.Quoted} AS TEXT)")));
        }
    }
}
