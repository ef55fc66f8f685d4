using System.Diagnostics;
using Microsoft.Data.Sqlite;
using Vivim.Actors.Disks;
using Vivim.Client;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks.Ageing;

/// <summary>Reads a running node's memory, handles and actors, each table's rows, and the sizes of its files.</summary>
internal sealed class NodeSampler(BenchmarkNode node, ClusterOperator cluster, string heapFile)
{
    public async Task<Dictionary<string, long>> Read()
    {
        using var process = Process.GetProcessById(node.ProcessId);
        var actors = await cluster.GetActorHierarchyAsync();
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(node.Http, "/metrics"));
        Dictionary<string, long> sample = new()
        {
            [AgeingCore.Heap] = HeapProbe.Read(heapFile),
            [AgeingCore.Resident] = process.WorkingSet64,
            [AgeingCore.Handles] = process.HandleCount,
            [AgeingCore.Actors] = actors.Cut ? long.MaxValue : actors.Paths.Count,
            ["threads"] = process.Threads.Count,
            ["metric series"] = metrics.Count(character => character == '\n'),
            ["files"] = Directory.EnumerateFiles(node.Data, "*", SearchOption.AllDirectories).Count(),
            [AgeingCore.Disk] = FolderSize.Measure(node.Data),
        };
        foreach (var file in Directory.GetFiles(node.Data, "*.db")) CountRows(file, sample);
        return sample;
    }

    private static void CountRows(string file, Dictionary<string, long> sample)
    {
        using var database = SqliteDatabase.OpenReader(file);
        List<string> tables = [];
        using (var list = new SqliteCommand("SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0", database))
        using (var rows = list.ExecuteReader())
        {
            while (rows.Read()) tables.Add(rows.GetString(0));
        }

        foreach (var table in tables)
        {
            using var count = new SqliteCommand($"SELECT count(*) FROM \"{table}\"", database);
            sample[$"{Path.GetFileNameWithoutExtension(file)}/{table}"] = (long)count.ExecuteScalar()!;
        }
    }
}
