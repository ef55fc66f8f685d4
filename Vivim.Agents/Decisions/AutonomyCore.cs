using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Decisions;

/// <summary>What an agent may do without a person (docs/guides/agents.md#autonomy-levels).</summary>
internal static class AutonomyCore
{
    /// <summary>An agent acts alone only above this confidence.</summary>
    public const double ConfidenceThreshold = 0.9;

    /// <summary>Returns why a decision's level, effect or confidence calls for an approval, or null.</summary>
    public static string? FindApprovalReason(Decision decision) => decision switch
    {
        { Level: > AutonomyLevel.Manual, Effect: ToolEffect.None } => null,
        { Level: <= AutonomyLevel.Advisory } => $"the level is {KebabCase.Of($"{decision.Level}")}",
        { Level: < AutonomyLevel.FullyAutonomous, Effect: ToolEffect.Irreversible } => "the act is irreversible",
        { Confidence: > ConfidenceThreshold } => null,
        _ => $"the confidence is not above {ConfidenceThreshold}",
    };

    /// <summary>Returns how many acts the agent has begun alone in the current hour.</summary>
    public static int CountActs(AgentRecord agent, long nowMs) =>
        agent.Hour == nowMs / TimeSpan.MillisecondsPerHour ? agent.ActsInHour : 0;

    public static void RecordAct(AgentRecord agent, long nowMs)
    {
        agent.ActsInHour = CountActs(agent, nowMs) + 1;
        agent.Hour = nowMs / TimeSpan.MillisecondsPerHour;
    }
}
