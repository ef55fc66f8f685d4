using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Loops;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;

namespace Vivim.Tests;

/// <summary>Meters that nobody reads.</summary>
internal static class TestMeter
{
    public static PartMeters CreateRegistry() => new(NullLogger.Instance, TimeProvider.System);

    public static ActivityMeter Create() => CreateRegistry().Get("test", "test");

    public static TableStore OpenStore(this PartTables tables, string path) =>
        new("test", () => tables.OpenFile(path), CreateRegistry());
}

/// <summary>Runs loops without actors. A fault fails the test when it ends.</summary>
internal sealed class TestLoops(TimeProvider clock) : IAsyncDisposable
{
    private readonly LoopRuntime runtime = CreateRuntime(clock);
    private readonly List<Task<Exception>> faults = [];

    public static LoopRuntime CreateRuntime(TimeProvider? clock = null) =>
        new(TestMeter.CreateRegistry(), maxBusy: 8, clock ?? TimeProvider.System, default);

    public void Start(params IReadOnlyList<Loop> loops) =>
        faults.Add(runtime.GetHost("test", $"{faults.Count}", new LoopLimits()).Start(loops));

    public async ValueTask DisposeAsync()
    {
        await runtime.DisposeAsync();
        Assert.Empty(await Task.WhenAll(faults.Where(fault => fault.IsCompleted)));
    }
}
