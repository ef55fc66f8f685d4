using System.Diagnostics;

namespace Vivim.Benchmarks.Comparison;

/// <summary>The result of callers who each wait for an answer before their next call.</summary>
/// <param name="PerSecond">For writes, the clock stops when the feeds show them all.</param>
/// <param name="CpuMs">Of all server processes, for one call.</param>
/// <param name="ClientCpuMs">Of the benchmark itself, which shares the cores.</param>
internal sealed record RateReport(int InFlight, double PerSecond, double CpuMs, double ClientCpuMs, LatencyReport Latency);

/// <summary>Measures callers who each wait for an answer before their next call.</summary>
/// <param name="processes">The servers.</param>
/// <param name="settle">Returns when the servers have finished what the calls have begun.</param>
internal sealed class ClosedLoop(IReadOnlyList<int> processes, Func<Task> settle)
{
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    /// <param name="call">Gets the caller's number, and that of its turn.</param>
    /// <param name="countsSettling">Whether the clock runs until the servers have finished.</param>
    public async Task<RateReport> Measure(int callers, Func<int, int, Task> call, bool countsSettling)
    {
        await Run(callers, WarmUp, call);
        await settle();
        var serverBefore = ServerUsage.ReadCpuMs(processes);
        var clientBefore = Environment.CpuUsage.TotalTime;
        var began = Stopwatch.GetTimestamp();
        var latency = (await Run(callers, Duration, call)).Report();
        if (countsSettling) await settle();
        var elapsed = Stopwatch.GetElapsedTime(began);
        var clientMs = (Environment.CpuUsage.TotalTime - clientBefore).TotalMilliseconds;
        var serverMs = ServerUsage.ReadCpuMs(processes) - serverBefore;
        return new RateReport(
            callers,
            Math.Round(latency.Calls / elapsed.TotalSeconds),
            Math.Round(serverMs / latency.Calls, 2),
            Math.Round(clientMs / latency.Calls, 2),
            latency);
    }

    private static async Task<Latencies> Run(int callers, TimeSpan duration, Func<int, int, Task> call)
    {
        var latencies = new Latencies();
        var began = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(async () =>
        {
            for (var turn = 0; Stopwatch.GetElapsedTime(began) < duration; turn++)
            {
                var sent = Stopwatch.GetTimestamp();
                await call(caller, turn);
                latencies.Add(Stopwatch.GetElapsedTime(sent));
            }
        })));
        return latencies;
    }
}
