using Vivim.Agents.Definitions;
using Vivim.Agents.Moderation;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Catalog;

/// <summary>Keeps a <see cref="LabelerWatch"/> on the agents that can label, as their definitions change.</summary>
internal sealed class LabelerRoster(AgentStore store, IFollowedLabelers labelers)
{
    private List<string> names = [];
    private LabelerWatch? watch;

    /// <summary>Follows those of the agents that can label, and have a DID by now.</summary>
    public Task Follow(IEnumerable<AgentDefinition> agents, CancellationToken cancellation)
    {
        var current = agents.Where(CanLabel).Select(agent => agent.Name).ToList();
        if (watch is null || !current.SequenceEqual(names))
        {
            names = current;
            watch = new LabelerWatch(
                names, (name, token) => store.Read(tables => AgentKeys.FindDid(tables, name), token), labelers);
        }

        return watch.FollowStarted(cancellation);
    }

    private static bool CanLabel(AgentDefinition agent) =>
        agent.Behavior is ModerationBehavior.BehaviorName or ReputationBehavior.BehaviorName
        || agent.Tools.Any(tool => tool is ModerationTools.LabelPost or ReputationTools.LabelAccounts);
}
