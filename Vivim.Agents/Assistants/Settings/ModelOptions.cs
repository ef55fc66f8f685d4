using Microsoft.Extensions.AI;

namespace Vivim.Agents.Assistants.Settings;

/// <summary>Turns the operator's options into those of one call.</summary>
internal static class ModelOptions
{
    public static ChatOptions CreateOptions(this ChatLimits limits) => new()
    {
        MaxOutputTokens = (int)limits.Config.AiOptions.MaxTokens,
        Temperature = limits.Config.AiOptions.HasTemperature ? (float)limits.Config.AiOptions.Temperature : null,
    };
}
