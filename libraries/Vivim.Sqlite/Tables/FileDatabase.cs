using System.Data.Common;
using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Tables;

/// <summary>Tables in one SQLite file, behind one connection.</summary>
public class FileDatabase(string path, Schema schema) : SqlDatabase
{
    private readonly Lock gate = new();
    private readonly SqliteConnection connection = SqliteDatabase.OpenWriter(path, schema);

    private protected override StatementCache Compiled { get; } = new();

    public override void Dispose()
    {
        lock (gate) connection.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Empties the write-ahead log. It gives up if a reader needs the log, so that no write waits.</summary>
    public override bool TryPurge() => Read(sql =>
    {
        sql.Execute("PRAGMA busy_timeout = 0");
        try
        {
            return sql.Number("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
        }
        finally
        {
            sql.Execute("PRAGMA busy_timeout = 10000");
        }
    });

    internal override T Use<T>(Func<DbConnection, T> work)
    {
        lock (gate) return work(connection);
    }

    /// <summary>An immediate transaction would block the writers on other connections.</summary>
    internal override DbTransaction BeginSnapshot(DbConnection connection) =>
        ((SqliteConnection)connection).BeginTransaction(deferred: true);

    /// <summary>The one connection already admits one caller at a time.</summary>
    public override void Exclude(Sql transaction, string name)
    {
    }
}
