using System.Net;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Tor;

/// <summary>
/// Keeps a node's onion service published. Tor forgets the service when it restarts, so this adds it again.
/// </summary>
internal sealed class OnionService(OnionKey key, EndPoint control, string password, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private volatile string? problem = "the node is still connecting to Tor's control port";

    /// <summary>Why peers cannot reach the service now, or null.</summary>
    public string? Problem => problem;

    /// <summary>Runs until it is cancelled. It never fails.</summary>
    /// <param name="target">Where Tor hands the service's connections.</param>
    public async Task Run(EndPoint? target, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await Publish(target, stopping);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // A daemon that stays away would fill the log with one sentence.
                if (problem != e.Message)
                {
                    log.LogWarning("the onion service is down: {Failure}; the node keeps trying", e.Message);
                }

                problem = e.Message;
                await Task.Delay(PollInterval, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Holds the control connection, on which the service depends, until that fails.</summary>
    private async Task Publish(EndPoint? target, CancellationToken stopping)
    {
        await using var tor = await TorControl.Open(control, password, clock, stopping);
        await tor.AddOnion(key, target, stopping);
        log.LogInformation("Tor has taken the onion service {Address}", key.Address);
        while (true)
        {
            problem = await tor.HasCircuit(stopping) ? null : "Tor has not reached its network yet: see Tor's log";
            await Task.Delay(PollInterval, clock, stopping);
        }
    }
}
