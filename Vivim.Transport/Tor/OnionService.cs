using System.Net;
using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Tor;

/// <summary>
/// Keeps a node's onion service published. Tor forgets the service when it restarts, so this adds it again.
/// </summary>
internal sealed class OnionService(OnionKey key, EndPoint control, string password, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<EndPoint?> target = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? problem = "the node is still connecting to Tor's control port";

    /// <summary>Why peers cannot reach the service now, or null.</summary>
    public string? Problem => target.Task.IsCompleted ? problem : null;

    public Loop Loop => new("onion-service", Publish) { RunsWhileStopping = true };

    /// <summary>Says where Tor hands the service's connections. Nothing is published before.</summary>
    public void SetTarget(EndPoint? listener) => target.TrySetResult(listener);

    /// <summary>Holds the control connection, on which the service depends, until that fails.</summary>
    private async Task Publish(LoopStep step)
    {
        var cancellation = step.Cancellation;
        if (!target.Task.IsCompleted) await step.Idle(target.Task);
        try
        {
            await using var tor = await TorControl.Open(control, password, clock, cancellation);
            await tor.AddOnion(key, await target.Task, cancellation);
            log.LogInformation("Tor has taken the onion service {Address}", key.Address);
            while (true)
            {
                problem = await tor.HasCircuit(cancellation) ? null : "Tor has not reached its network yet: see Tor's log";
                await step.Idle(Task.Delay(PollInterval, clock, cancellation));
            }
        }
        catch (Exception e)
        {
            problem = e.Message;
            throw;
        }
    }
}
