using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Presence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Oversight;

/// <summary>Tells operators what an agent is, and what keeps it from working. Thread-safe.</summary>
internal sealed class AgentDescriber(AgentRuntime runtime, Reasoner reasoner, ProfilePublisher profiles)
{
    /// <summary>How long an answer waits for a profile. A registration and the profile need a block each.</summary>
    private static readonly TimeSpan ProfilePatience = TimeSpan.FromSeconds(8);

    public async Task<Agent> Describe(AgentProfile profile, CancellationToken cancellation)
    {
        var agent = await runtime.Store.Read(tables => DescribeDefined(tables, profile), cancellation);
        agent.DecidesBy = agent.ModelFailure is { Kind: ModelFailureKind.BudgetSpent }
            ? AgentDefinition.Rules
            : await reasoner.DescribeMethod(profile, cancellation);
        agent.Warnings.AddRange(await FindWarnings(profile, agent.Did, cancellation));
        return agent;
    }

    /// <summary>Describes an agent whose stored definition this node cannot use.</summary>
    public async Task<Agent> DescribeFaulty(string name, string fault, CancellationToken cancellation) =>
        new(await runtime.Store.Read(tables => DescribeStored(tables, name), cancellation)) { Warnings = { fault } };

    /// <summary>Describes an agent once the chain has its profile, or has taken too long. A warning says which.</summary>
    public async Task<Agent> DescribeOnceNamed(AgentProfile profile, CancellationToken cancellation)
    {
        try
        {
            await profiles.CatchUp([profile.Definition], cancellation)
                .WaitAsync(ProfilePatience, runtime.Clock, cancellation);
        }
        catch (Exception e) when (e is TimeoutException or CallRefusedException)
        {
            // The cluster keeps trying.
        }

        return await Describe(profile, cancellation);
    }

    private static Agent DescribeStored(AgentTables tables, string name)
    {
        var record = tables.Agents.Get(name);
        return new Agent
        {
            Name = name,
            Did = $"{AgentKeys.FindDid(tables, name)}",
            Owner = record.Owner,
            Running = record.Running,
            Lessons = { record.Lessons },
            LastCycle = record.LastCycle,
            Waiting = (uint)tables.Decisions.CountWaiting().GetValueOrDefault(name),
            StoredSettings = { record.Definition?.Settings ?? [] },
        };
    }

    private static Agent DescribeDefined(AgentTables tables, AgentProfile profile)
    {
        var agent = DescribeStored(tables, profile.Name);
        var definition = profile.Definition;
        agent.Level = definition.Level;
        if (definition.Autostart == Autostart.Public && tables.Agents.Get(profile.Name).IsAutomatic)
        {
            agent.Warnings.Add(
                $"{profile.Name} has started by itself, so it only proposes, and asks no model. "
                + $"For its own level and model: vivim agents start {profile.Name}");
        }

        agent.Capabilities.AddRange(profile.Capabilities.Select(capability => capability.Clone()));
        agent.Instructions = definition.Instructions;
        agent.IntervalMs = (long)definition.Interval.TotalMilliseconds;
        agent.DailyBudgetMicros = definition.DailyBudgetMicros;
        agent.Weight = definition.Weight;
        agent.ModelFailure = profile.FindModelFailure(tables);
        agent.WakesOn.AddRange(definition.WakesOn.Names);
        agent.PublicName = ProfilePublisher.IsPublic(definition) ? definition.DisplayName : "";
        return agent;
    }

    private async Task<List<string>> FindWarnings(AgentProfile agent, string did, CancellationToken cancellation)
    {
        List<string> warnings =
            [.. agent.Definition.Tools.Where(agent.IsWithheld).Select(tool => ServerToolName.RefuseUnapproved(tool).Message)];
        if (agent.Behavior is CustomBehavior { NeedsModel: true }
            && await reasoner.FindLackOfModel(agent, cancellation) is { } lack)
        {
            warnings.Add($"{agent.Name} will do nothing, because only a model can follow its instructions, and {lack}");
        }

        if (ProfilePublisher.IsPublic(agent.Definition) && did.Length > 0
            && await profiles.FindDelay(agent.Definition, Did.Parse(did), cancellation) is { } delay)
        {
            warnings.Add(
                $"{agent.Name} cannot post before the chain has its name, which the cluster keeps sending: {delay}");
        }

        return warnings;
    }
}
