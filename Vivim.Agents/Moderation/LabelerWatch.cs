using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation;

/// <summary>Makes this node follow the labels of its cluster's agents, at whichever node they are first started.</summary>
/// <param name="findDid">Reads an agent's DID from the cluster's database. Null before its first start.</param>
internal sealed class LabelerWatch(
    IEnumerable<string> agents,
    Func<string, CancellationToken, Task<Did?>> findDid,
    IFollowedLabelers labelers)
{
    private readonly List<string> unknown = [.. agents];

    /// <summary>Follows the agents that have a DID by now. Await it once before feeds are served.</summary>
    public async Task FollowStarted(CancellationToken stopping)
    {
        foreach (var agent in unknown.ToList())
        {
            if (await findDid(agent, stopping) is not { } did) continue;
            labelers.Follow(did);
            unknown.Remove(agent);
        }
    }
}
