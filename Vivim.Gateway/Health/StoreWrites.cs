using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Health;

/// <summary>Sees whether the databases take writes that are a node's own. Used by one probe.</summary>
/// <param name="files">The paths of the databases.</param>
internal sealed class StoreWrites(IReadOnlyList<string> files)
{
    private readonly Dictionary<string, DateTime> logs = new(StringComparer.Ordinal);

    /// <summary>Returns when each has taken a write since the last call: its owner's, or one that changes nothing.</summary>
    /// <exception cref="Microsoft.Data.Sqlite.SqliteException">One cannot be written.</exception>
    public Task Prove(CancellationToken cancellation)
    {
        foreach (var file in files)
        {
            cancellation.ThrowIfCancellationRequested();
            // An owner that writes must not wait for this.
            var isWritten = LogOf(file) != logs.GetValueOrDefault(file);
            if (!isWritten) SqliteDatabase.Rewrite(file);
            logs[file] = LogOf(file);
        }

        return Task.CompletedTask;
    }

    /// <summary>The write-ahead log changes with each write.</summary>
    private static DateTime LogOf(string file) => File.GetLastWriteTimeUtc(file + "-wal");
}
