using Vivim.Agents.Accounts;
using Vivim.Chain.Queries;
using Vivim.Extensions;

namespace Vivim.Agents.Reputation;

/// <summary>The reputation agent and its tools, which come with the node.</summary>
public sealed class ReputationExtension : IExtension
{
    public string Name => "reputation";

    public void Configure(IExtensionBuilder extension)
    {
        extension.AddAgent(ReputationBehavior.BehaviorName, node => new ReputationBehavior(node, node.Require<ReputationQueries>()));
        extension.AddTools(
            ReputationTools.Names,
            (node, agent) => new ReputationTools(CreateLabeler(node, agent), node.Require<ReputationQueries>()).Create());
    }

    internal static AgentLabeler CreateLabeler(IExtensionNode node, AgentContext agent) =>
        new(node.Require<IChain>(), agent, node.Clock);
}
