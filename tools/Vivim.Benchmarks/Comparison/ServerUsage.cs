using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>What processes and their children use, as /proc shows it.</summary>
internal static class ServerUsage
{
    private const int MsPerTick = 10;

    /// <summary>User and system time, also of the children that have ended.</summary>
    public static double ReadCpuMs(IEnumerable<int> processes) => MsPerTick * ListFamilies(processes).Sum(id =>
        Read(id, "stat").Split(") ")[^1].Split(' ').Skip(11).Take(4).Sum(long.Parse));

    /// <summary>The proportional set size, in which PostgreSQL's shared buffers count once.</summary>
    public static double ReadMemoryMb(IEnumerable<int> processes) => ListFamilies(processes).Sum(id =>
        Read(id, "smaps_rollup").Split('\n').Where(line => line.StartsWith("Pss:", StringComparison.Ordinal))
            .Sum(line => long.Parse(line[4..^2]))) / 1_024.0;

    private static IEnumerable<int> ListFamilies(IEnumerable<int> processes) =>
        processes.SelectMany(id => SystemProgram.ChildrenOf(id).Prepend(id));

    private static string Read(int process, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/{file}");
        }
        catch (IOException)
        {
            // A child has ended meanwhile.
            return "";
        }
    }
}
