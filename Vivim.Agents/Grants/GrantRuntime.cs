using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Agents.Workers;
using Vivim.Chain.Queries;

namespace Vivim.Agents.Grants;

/// <summary>What all grants of a node share.</summary>
/// <param name="Reads">The agents' tables, for reads that must not delay the agents.</param>
/// <param name="Outcomes">Signals by its digest that a decision has run.</param>
internal sealed record GrantRuntime(
    AgentRuntime Agents,
    GrantSettings Settings,
    AgentStore Reads,
    IChain Chain,
    SocialToolRegistry Tools,
    Sampler Sampler,
    JobSignals Outcomes)
{
    public long NowMs => Agents.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
