using Microsoft.Extensions.Logging;

namespace Vivim.Transport.Libp2p;

/// <summary>Runs the upkeep of a protocol at an interval.</summary>
internal static class Repeater
{
    /// <summary>
    /// Runs steps one after another until it is cancelled. A step that throws is logged, and ends nothing.
    /// </summary>
    public static async Task Run(
        string name,
        TimeSpan interval,
        Func<CancellationToken, Task> step,
        ConnectionContext context,
        CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(interval, context.Clock);
        await using var end = stopping.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                await step(stopping);
            }
            catch (Exception e)
            {
                if (!stopping.IsCancellationRequested) context.Log.LogWarning(e, "a step of {Name} has failed", name);
            }
        }
    }
}
