using Microsoft.Data.Sqlite;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Storage;

internal static class TestDatabase
{
    /// <summary>Opens a file whose schema has one migration.</summary>
    public static SqliteConnection Open(string path, string tables) =>
        SqliteDatabase.OpenWriter(path, new Schema(new Migration(1, tables)));

    /// <summary>Opens a file as a program does that knows no page checksums.</summary>
    public static SqliteConnection OpenPlain(string path)
    {
        var connection = new SqliteConnection($"Data Source={path};Pooling=False");
        connection.Open();
        return connection;
    }

    public static object? ReadValue(this SqliteConnection connection, string query)
    {
        using var command = connection.Statement(query, 0);
        return command.ExecuteScalar();
    }
}
