using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Writes Mistral's form of a chat completion. Mistral refuses every field that it does not know.</summary>
internal sealed class MistralEncoder(Prompt prompt) : ChatEncoder(prompt)
{
    private const int IdLength = 9;

    private static readonly string[] Options =
    [
        "temperature", "top_p", "stop", "presence_penalty", "frequency_penalty", "random_seed", "metadata",
        "prompt_cache_key", "prompt_mode", "safe_prompt",
    ];

    protected override bool TakesReasoning => false;

    protected override void AddOptions(JsonObject json)
    {
        Move("seed", json, "random_seed");
        foreach (var name in Options) Move(name, json);
        json["service_tier"] = "standard_only";
    }

    protected override string ConvertId(string id) =>
        id.Length == IdLength && id.All(char.IsAsciiLetterOrDigit) ? id : HashId(id, IdLength);
}
