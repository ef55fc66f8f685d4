using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Settings;

/// <summary>What the operator allows each person.</summary>
/// <param name="DailyMicros">The budget of a person who has none of their own.</param>
/// <param name="TotalDailyMicros">The budget that all people share.</param>
/// <param name="MaxBytes">The size of a person's threads at which questions are refused.</param>
internal sealed record ChatLimits(
    VivimChatConfig Config, long DailyMicros, long TotalDailyMicros, uint DailyCalls, long MaxBytes)
{
    /// <summary>The largest budget: a million dollars a day.</summary>
    public const long MaxMicros = 1_000_000L * 1_000_000;

    /// <summary>The size of all people's threads at which questions are refused.</summary>
    public long TotalBytes { get; init; }

    /// <summary>The budget of a thread's prompt.</summary>
    public long MaxInputTokens { get; init; }
}
