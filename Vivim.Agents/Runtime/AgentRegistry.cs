using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Runtime;

/// <summary>The agents that this node's settings define. Immutable.</summary>
internal sealed class AgentRegistry(IReadOnlyList<AgentProfile> agents)
{
    private readonly Dictionary<string, AgentProfile> byName = agents.ToDictionary(agent => agent.Name);

    public IReadOnlyList<AgentProfile> All => agents;

    /// <summary>Returns the latest reputation of an agent's account.</summary>
    public Func<Did, long> GetScore { get; init; } = static _ => 0;

    public AgentProfile? Find(string name) => byName.GetValueOrDefault(name);

    /// <exception cref="CallRefusedException">AGENT_UNKNOWN.</exception>
    public AgentProfile Require(string name) => Find(name) ?? throw ErrorReason.AgentUnknown.Because(
        $"there is no agent {PrintableText.Of(name, 64)}; there are: {PrintableText.Of(string.Join(", ", byName.Keys), 300)}");

    /// <summary>Lists the running agents that have a capability, by name.</summary>
    public IEnumerable<AgentProfile> ListCapable(AgentTables tables, string capability) =>
        tables.Agents.ListRunning()
            .Select(Find)
            .OfType<AgentProfile>()
            .Where(agent => agent.FindCapability(capability) is not null);
}
