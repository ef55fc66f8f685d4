using System.Collections.Immutable;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Runtime;

/// <summary>The agents that this node knows. Any thread may read, while one at a time writes.</summary>
internal sealed class AgentRegistry(IReadOnlyList<AgentProfile> agents)
{
    private volatile ImmutableSortedDictionary<string, AgentProfile> byName =
        agents.ToImmutableSortedDictionary(agent => agent.Name, agent => agent, StringComparer.Ordinal);

    private volatile ImmutableSortedDictionary<string, string> faults =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The agents that can run, ordered by name.</summary>
    public IReadOnlyList<AgentProfile> All => [.. byName.Values];

    public IEnumerable<AgentDefinition> Definitions => byName.Values.Select(agent => agent.Definition);

    /// <summary>By agent, why this node cannot use its stored definition. Such an agent does not run here.</summary>
    public IReadOnlyDictionary<string, string> Faults => faults;

    /// <summary>Returns the latest reputation of an agent's account.</summary>
    public Func<Did, long> GetScore { get; init; } = static _ => 0;

    /// <summary>Tells whether another member has an extension that this node lacks.</summary>
    public Func<bool> LacksExtension { get; init; } = static () => false;

    /// <summary>Whether an agent that this node does not know may run on another.</summary>
    public bool MayRunElsewhere(string name) => Find(name) is null && LacksExtension();

    public AgentProfile? Find(string name) => byName.GetValueOrDefault(name);

    /// <exception cref="CallRefusedException">AGENT_UNKNOWN.</exception>
    public AgentProfile Require(string name) => Find(name) ?? throw ErrorReason.AgentUnknown.Because(
        faults.GetValueOrDefault(name)
        ?? $"there is no agent {PrintableText.Of(name, 64)}; there are: "
            + PrintableText.Of(string.Join(", ", byName.Keys), 300));

    /// <summary>Lists the running agents that have a capability, by name.</summary>
    public IEnumerable<AgentProfile> ListCapable(AgentTables tables, string capability) =>
        tables.Agents.ListRunning()
            .Select(Find)
            .OfType<AgentProfile>()
            .Where(agent => agent.FindCapability(capability) is not null);

    /// <summary>Adds or replaces an agent.</summary>
    public void Put(AgentProfile agent)
    {
        byName = byName.SetItem(agent.Name, agent);
        faults = faults.Remove(agent.Name);
    }

    /// <param name="fault">Why the agent cannot run, or null if it is no longer defined.</param>
    public void Remove(string name, string? fault = null)
    {
        faults = fault is null ? faults.Remove(name) : faults.SetItem(name, fault);
        byName = byName.Remove(name);
    }
}
