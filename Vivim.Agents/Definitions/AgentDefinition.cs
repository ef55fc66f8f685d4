using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Definitions;

/// <summary>Where an agent runs without an operator's start.</summary>
internal enum Autostart
{
    Off,
    On,

    /// <summary>On a node with a public URL, and there with <see cref="AgentDefinition.Restrain"/>.</summary>
    Public,
}

/// <summary>One agent's settings. <c>agents.defaults</c> in hocon/vivim.conf explains each.</summary>
internal sealed record AgentDefinition(string Name)
{
    /// <summary>Stands in place of a model's name where rules decide.</summary>
    public const string Rules = Proposal.ByRules;

    /// <summary>The behavior of an agent that follows an operator's instructions.</summary>
    public const string Custom = "custom";

    /// <summary>The longest name in the settings. A longer one is that of a grant's delegate.</summary>
    public const int MaxNameLength = 32;

    public required string Behavior { get; init; }

    public required AutonomyLevel Level { get; init; }

    public required TimeSpan Interval { get; init; }

    public required string Instructions { get; init; }

    public required IReadOnlyList<string> Tools { get; init; }

    public required IReadOnlyList<string> Capabilities { get; init; }

    public required IReadOnlyList<string> CriticalTools { get; init; }

    public required bool IsOnDemand { get; init; }

    public required string Model { get; init; }

    public required long DailyBudgetMicros { get; init; }

    public required uint MaxTokens { get; init; }

    public required int MaxActsPerHour { get; init; }

    public required uint Weight { get; init; }

    public required long ApprovalTimeoutMs { get; init; }

    public required long VoteTimeoutMs { get; init; }

    public required long DelayMs { get; init; }

    public WakeEvents WakesOn { get; init; } = WakeEvents.None;

    public Autostart Autostart { get; init; }

    public int MaxSteps { get; init; } = 1;

    public int MaxTurns { get; init; }

    public string DisplayName { get; init; } = Name;

    public string About { get; init; } = "";

    /// <summary>The number of the log's entry that last changed its stored definition, or 0.</summary>
    public long Revision { get; init; }

    /// <summary>Whether it follows an operator's instructions, instead of a built-in behavior.</summary>
    public bool IsCustom => Behavior == Custom;

    /// <summary>Whether it must read its notifications to learn of them, and so gets only the unhandled ones.</summary>
    public bool PollsInbox => IsCustom && WakesOn.Notifications.Count == 0;

    /// <summary>Returns the definition of an agent that only proposes, and shows nothing to a model's provider.</summary>
    public AgentDefinition Restrain() =>
        this with { Level = Level < AutonomyLevel.Advisory ? Level : AutonomyLevel.Advisory, Model = Rules };

    /// <summary>Whether a name in the log is that of a grant's delegate, which no setting defines.</summary>
    public static bool IsDelegate(string name) => name.Length > MaxNameLength;
}
