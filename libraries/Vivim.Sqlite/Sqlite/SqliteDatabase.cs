using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Opens SQLite files for durable storage. Each file has a write-ahead log, a sync before every commit returns, and a checksum on every
/// page (<see cref="PageChecksum"/>).
/// </summary>
public static class SqliteDatabase
{
    /// <summary>Opens or creates a database for writing, and migrates it. It may hold nothing but the schema.</summary>
    /// <exception cref="NewerSchemaException">A newer release has migrated it.</exception>
    /// <exception cref="InvalidDataException">The file is not such a database, or cannot be written; the message names it.</exception>
    /// <exception cref="DataDamagedException">It is damaged.</exception>
    public static SqliteConnection OpenWriter(string path, Schema schema)
    {
        var connection = OpenWriter(path);
        try
        {
            SqliteSchema.Migrate(connection, path, schema);
            return connection;
        }
        catch (Exception e)
        {
            connection.Dispose();
            if (e is SqliteException refused) throw Refusal(path, refused);
            throw;
        }
    }

    /// <summary>Opens a database for writing, whatever tables it has.</summary>
    /// <exception cref="InvalidDataException">The file is not a database, or cannot be written; the message names it.</exception>
    /// <exception cref="DataDamagedException">It is damaged.</exception>
    public static SqliteConnection OpenWriter(string path)
    {
        var connection = new SqliteConnection(ConnectionString(path));
        try
        {
            connection.Open();
            CheckedFiles.ReserveRoom(connection);
            if (!CheckedFiles.HasRoom(connection))
                throw new InvalidDataException($"{path} has no checksums: it is damaged, or VIVIM has not made it; put back a copy");
            // The first can only be said of a new file, before anything is in it: its free pages can be given back (SqliteSpace).
            connection.Execute(
                "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA busy_timeout = 10000;");
            // A power failure may have torn a page whose good copy is in the log. A scrub would take that for damage.
            connection.Execute("PRAGMA wal_checkpoint(PASSIVE);");
            return connection;
        }
        catch (Exception e)
        {
            connection.Dispose();
            if (e is SqliteException refused) throw Refusal(path, refused);
            throw;
        }
    }

    /// <summary>Opens an existing database for reading beside its writer.</summary>
    public static SqliteConnection OpenReader(string path)
    {
        var connection = new SqliteConnection(ConnectionString(path, SqliteOpenMode.ReadOnly));
        connection.Open();
        connection.Execute("PRAGMA busy_timeout = 10000;");
        return connection;
    }

    /// <summary>
    /// The connection string that every user of a node's databases must use. Pages written without checksums are later reported as damaged.
    /// </summary>
    public static string ConnectionString(string path, SqliteOpenMode mode = SqliteOpenMode.ReadWriteCreate, bool isPooled = false) =>
        new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = isPooled, Vfs = CheckedFiles.Name }.ToString();

    /// <summary>Writes to an existing database, durably, a number that it holds already: to see whether it takes writes.</summary>
    /// <exception cref="SqliteException">It takes none, or another writer has not ended for 5 s.</exception>
    public static void Rewrite(string path)
    {
        const int patience = 5;
        using var connection = new SqliteConnection(ConnectionString(path, SqliteOpenMode.ReadWrite)) { DefaultTimeout = patience };
        connection.Open();
        connection.Execute("PRAGMA synchronous = FULL;");
        using var version = connection.Statement("PRAGMA user_version", 0);
        // One statement: who writes beside this waits for no more than that.
        connection.Execute($"PRAGMA user_version = {version.ExecuteScalar()};");
    }

    /// <summary>Deletes a closed database with its log, if it exists.</summary>
    public static void Delete(string path)
    {
        foreach (var suffix in (string[])["-wal", "-shm", "-journal", ""]) File.Delete(path + suffix);
    }

    /// <summary>Runs statements that have no parameters.</summary>
    public static void Execute(this SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    /// <summary>A prepared statement with its parameters in order: <c>$0</c>, <c>$1</c>, …</summary>
    public static SqliteCommand Statement(this SqliteConnection connection, string sql, int parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        for (var i = 0; i < parameters; i++) command.Parameters.Add(new SqliteParameter { ParameterName = $"${i}" });
        command.Prepare();
        return command;
    }

    /// <summary>Sets the parameters of a <see cref="Statement"/>.</summary>
    public static SqliteCommand With(this SqliteCommand command, params ReadOnlySpan<object> values)
    {
        for (var i = 0; i < values.Length; i++) command.Parameters[i].Value = values[i];
        return command;
    }

    internal static byte[]? ReadBlob(this SqliteCommand command) => command.ExecuteScalar() as byte[];

    private static Exception Refusal(string path, SqliteException e) =>
        DataDamage.Of(e) ?? (Exception)new InvalidDataException($"{path} cannot be used as a database: {e.Message}", e);
}
