using Vivim.Actors.Settings;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Health;
using Vivim.Agents.Moderation;
using Vivim.Agents.Reputation;
using Vivim.Agents.SocialTools;
using Vivim.Ai.Settings;
using Vivim.Ai.Tools;

namespace Vivim.Agents;

/// <summary>The sections <c>agents</c> and <c>decision-log</c> of a node's settings.</summary>
internal sealed record AutonomySettings(List<AgentDefinition> Agents, TimeSpan AnchorInterval)
{
    /// <summary>The node's own tools that an operator can grant. Settings are checked before any tool exists.</summary>
    private static readonly string[] GrantableTools =
    [
        "chain_status", "current_time",
        .. NetworkHealthBehavior.ToolNames,
        .. ModerationTools.Names,
        .. ReputationTools.Names,
        .. SocialToolNames.All,
    ];

    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static AutonomySettings From(SettingsReader settings)
    {
        var agents = AgentSection.ReadAll(
            settings,
            CustomBehavior.BehaviorName,
            NetworkHealthBehavior.BehaviorName,
            ModerationBehavior.BehaviorName,
            ReputationBehavior.BehaviorName);
        ValidateGrants(settings, agents);
        return new AutonomySettings(
            agents, settings.Duration("decision-log.anchor-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)));
    }

    private static void ValidateGrants(SettingsReader settings, List<AgentDefinition> agents)
    {
        if (agents.TrueForAll(agent => agent.Tools.Count + agent.CriticalTools.Count == 0)) return;
        var programs = ProgramTool.Read(AiSettings.From(settings).Tools).Keys.Except([DecisionCore.BeginTask]);
        var known = GrantableTools.Union(programs).Order(StringComparer.Ordinal).ToList();
        foreach (var agent in agents)
        {
            var section = new AgentSection(settings, agent.Name);
            if (agent.Tools.Except(known).Any()) throw section.Reject("tools", string.Join(", ", known));
            if (agent.CriticalTools.Except(known).Any()) throw section.Reject("critical-tools", string.Join(", ", known));
        }
    }
}
