using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Loops;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;

namespace Vivim.Benchmarks;

/// <summary>A node's stores and loops, for benchmarks that start no node.</summary>
internal static class BareRuntime
{
    private static readonly PartMeters Meters = new(NullLogger.Instance, TimeProvider.System);

    public static TableStore OpenStore(this PartTables tables, string path) => new("bench", () => tables.OpenFile(path), Meters);

    public static LoopRuntime Start(IReadOnlyList<Loop> loops)
    {
        var runtime = new LoopRuntime(Meters, maxBusy: 8, TimeProvider.System, CancellationToken.None);
        _ = runtime.GetHost("bench", "bench", new LoopLimits()).Start(loops);
        return runtime;
    }
}
