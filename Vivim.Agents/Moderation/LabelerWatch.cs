using Microsoft.Extensions.Logging;
using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation;

/// <summary>Makes this node follow the labels of its cluster's agents, at whichever node they are first started.</summary>
/// <param name="findDid">Reads an agent's DID from the cluster's database. Null before its first start.</param>
internal sealed class LabelerWatch(
    IEnumerable<string> agents,
    Func<string, CancellationToken, Task<Did?>> findDid,
    IFollowedLabelers labelers,
    TimeProvider clock,
    ILogger log) : IAsyncDisposable
{
    private readonly List<string> unknown = [.. agents];
    private readonly PeriodicTimer timer = new(TimeSpan.FromSeconds(1), clock);
    private Task polling = Task.CompletedTask;

    /// <summary>Follows the agents that have a DID, and polls for the others. Await it before feeds are served.</summary>
    public async Task Start(CancellationToken stopping)
    {
        await FollowStarted(stopping);
        polling = Poll(stopping);
    }

    public async ValueTask DisposeAsync()
    {
        timer.Dispose();
        await polling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Poll(CancellationToken stopping)
    {
        while (unknown.Count > 0 && await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await FollowStarted(stopping);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                // The health checks report a database outage.
                log.LogDebug(e, "Could not read the DIDs of the labeling agents");
            }
        }
    }

    private async Task FollowStarted(CancellationToken stopping)
    {
        foreach (var agent in unknown.ToList())
        {
            if (await findDid(agent, stopping) is not { } did) continue;
            labelers.Follow(did);
            unknown.Remove(agent);
        }
    }
}
