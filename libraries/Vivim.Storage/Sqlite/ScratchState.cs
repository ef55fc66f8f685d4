using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// A state store that lasts for one verification. Nobody reads it after a crash, so it has no log and syncs nothing.
/// Except on Windows its file has no name, so the system frees the space however the process ends. Used by one thread.
/// </summary>
public sealed class ScratchState : IDisposable
{
    private const int CacheKibibytes = 32 << 10;

    private readonly string path;
    private readonly SqliteStateStore store;

    /// <param name="folder">Its disk must have room for about as much as a node's state.db takes.</param>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    /// <exception cref="SqliteException">Its disk is full.</exception>
    public ScratchState(string folder)
    {
        path = Path.Combine(folder, $"vivim-scratch-{Guid.NewGuid():n}.db");
        // SQLite would not say why it cannot create the file.
        new FileStream(path, FileMode.CreateNew).Dispose();
        var connection = new SqliteConnection(SqliteDatabase.ConnectionString(path));
        try
        {
            connection.Open();
            CheckedFiles.ReserveRoom(connection);
            connection.Execute(
                "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA locking_mode = EXCLUSIVE; "
                + $"PRAGMA cache_size = -{CacheKibibytes};");
            SqliteSchema.Migrate(connection, path, SqliteStateStore.Schema);
            // Only proofs and rebuilds search by hash, and the index would cost a random write for each key.
            connection.Execute("DROP INDEX state_by_hash");
            store = new SqliteStateStore(connection, connection);
            if (!OperatingSystem.IsWindows()) File.Delete(path);
        }
        catch
        {
            connection.Dispose();
            File.Delete(path);
            throw;
        }
    }

    /// <summary>The store, which starts empty. After a failed write its content is undefined.</summary>
    public IStateStore Store => store;

    public void Dispose()
    {
        store.Dispose();
        File.Delete(path);
    }
}
