using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Vivim.Cli.Load;

namespace Vivim.Benchmarks;

/// <summary>
/// Checks a graph file and larger ones with <c>vivim load graph --dry-run</c>'s reader, each in a process of its own.
/// </summary>
internal static class GraphFileBenchmark
{
    private const int Runs = 5;

    private static readonly int[] Scales = [1, 10];

    public static async Task<object> Run(string graphFile)
    {
        using var text = File.OpenText(graphFile);
        var graph = GraphFile.Parse(text);
        var file = Path.GetTempFileName();
        try
        {
            var rows = new List<object>();
            foreach (var separator in " ,")
            {
                foreach (var scale in Scales)
                {
                    await File.WriteAllLinesAsync(file, ListCopies(graph, scale, separator));
                    var runs = new List<Check>();
                    while (runs.Count < Runs) runs.Add(await CheckInChild(file));
                    rows.Add(new { separator, scale, median = runs.OrderBy(run => run.Milliseconds).ElementAt(Runs / 2) });
                }
            }

            return rows;
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>
    /// The child's side. The time includes compiling the reader, as a user's does, but not the runtime's start.
    /// </summary>
    public static Check CheckOnce(string file)
    {
        var clock = Stopwatch.StartNew();
        using var bytes = File.OpenRead(file);
        var edges = GraphFile.Read(bytes, new GraphFileOptions()).Graph.EdgeCount;
        using var process = Process.GetCurrentProcess();
        return new Check(edges, clock.ElapsedMilliseconds, process.PeakWorkingSet64 / 1_000_000);
    }

    /// <summary>Each copy has people of its own.</summary>
    private static IEnumerable<string> ListCopies(FollowGraph graph, int copies, char separator) =>
        from copy in Enumerable.Range(0, copies)
        let first = copy * graph.People.Count
        from person in Enumerable.Range(0, graph.People.Count)
        from followee in graph.Follows[person]
        select string.Create(CultureInfo.InvariantCulture, $"{first + person}{separator}{first + followee}");

    private static async Task<Check> CheckInChild(string file)
    {
        string[] arguments = [typeof(GraphFileBenchmark).Assembly.Location, "graph-file-once", file];
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, UseShellExecute = false };
        using var child = Process.Start(start)!;
        var check = await JsonSerializer.DeserializeAsync<Check>(
            child.StandardOutput.BaseStream, JsonSerializerOptions.Web);
        await child.WaitForExitAsync();
        return check!;
    }

    internal sealed record Check(long Edges, long Milliseconds, long PeakMegabytes);
}
