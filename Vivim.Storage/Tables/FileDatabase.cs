using System.Data.Common;
using Microsoft.Data.Sqlite;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Tables;

/// <summary>Tables in one of a node's SQLite files, behind one connection.</summary>
/// <param name="schema">The statements that make the tables, each with IF NOT EXISTS.</param>
public abstract class FileDatabase(string path, string schema) : SqlDatabase
{
    private readonly Lock gate = new();
    private readonly SqliteConnection connection = SqliteDatabase.OpenWriter(path, schema);

    public override void Dispose()
    {
        lock (gate) connection.Dispose();
        GC.SuppressFinalize(this);
    }

    internal override T Use<T>(Func<DbConnection, T> work)
    {
        lock (gate) return work(connection);
    }

    /// <summary>The one connection already admits one caller at a time.</summary>
    public override void Exclude(Sql transaction, string name)
    {
    }
}
