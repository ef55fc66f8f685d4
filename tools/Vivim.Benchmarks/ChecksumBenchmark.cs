using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks;

/// <summary>Writes and reads a SQLite file with and without page checksums. Syncs would hide their cost, so it has none.</summary>
internal static class ChecksumBenchmark
{
    private const int Rounds = 7;
    private const int Transactions = 200;
    private const int RowBytes = 512 << 10;
    private const double Mebibytes = Transactions * (double)RowBytes / (1 << 20);

    public static object Run()
    {
        List<Cost> plain = [];
        List<Cost> checksummed = [];
        for (var round = 0; round < Rounds; round++)
        {
            plain.Add(Measure(OpenPlain));
            checksummed.Add(Measure(SqliteDatabase.OpenWriter));
        }

        return new { plain = TakeMedian(plain), checksummed = TakeMedian(checksummed) };
    }

    private static SqliteConnection OpenPlain(string path)
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = path, Pooling = false };
        var connection = new SqliteConnection(settings.ToString());
        connection.Open();
        connection.Execute("PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL");
        return connection;
    }

    private static Cost Measure(Func<string, SqliteConnection> open)
    {
        var folder = Directory.CreateTempSubdirectory("vivim-checksums-");
        try
        {
            using var connection = open(Path.Combine(folder.FullName, "rows.db"));
            connection.Execute("PRAGMA synchronous = OFF; CREATE TABLE item (id INTEGER PRIMARY KEY, bytes BLOB)");
            using var insert = connection.Statement("INSERT INTO item (id, bytes) VALUES ($0, $1)", 2);
            using var select = connection.Statement("SELECT bytes FROM item WHERE id = $0", 1);
            var bytes = RandomNumberGenerator.GetBytes(RowBytes);
            var write = Time(id => insert.With(id, bytes).ExecuteNonQuery());
            var read = Time(id => select.With(id).ExecuteScalar());
            return new Cost(write, read);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static double Time(Action<int> transact)
    {
        var clock = Stopwatch.StartNew();
        for (var id = 0; id < Transactions; id++) transact(id);
        return clock.Elapsed.TotalMilliseconds / Mebibytes;
    }

    private static Cost TakeMedian(List<Cost> costs) => new(
        costs.Select(cost => cost.WriteMsPerMebibyte).Order().ElementAt(Rounds / 2),
        costs.Select(cost => cost.ReadMsPerMebibyte).Order().ElementAt(Rounds / 2));

    private sealed record Cost(double WriteMsPerMebibyte, double ReadMsPerMebibyte);
}
