using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Turns;

namespace Vivim.Agents.Ai.Context;

/// <summary>Measures a prompt by the text that the model reads, and not by the JSON that carries it.</summary>
internal static class PromptSize
{
    /// <summary>Stands in for the tokenizers that are not public.</summary>
    private const string CommonTokenizer = "o200k_base";

    /// <summary>The tokenizer of all routes, or empty if they differ or it is not public.</summary>
    public static string FindTokenizer(IEnumerable<Route> routes) =>
        routes.Select(route => route.Price.Tokenizer).Distinct().ToList() is [var only] ? only : "";

    /// <summary>Loads the tokenizer to count with. A prompt that fits even by its bytes needs no stand-in.</summary>
    public static async Task<string> LoadTokenizer(string known, IEnumerable<string> texts, long budget)
    {
        var tokenizer = known.Length == 0 && Count("", texts) > budget ? CommonTokenizer : known;
        await TokenBound.Load(tokenizer);
        return tokenizer;
    }

    public static long Count(string tokenizer, IEnumerable<string> texts) =>
        texts.Sum(text => TokenBound.PerMessage + TokenBound.Estimate(tokenizer, text));

    /// <summary>The tokens that a provider adds around the texts.</summary>
    public static long CountOverhead(ChatOptions options) =>
        TokenBound.PerCall + (options.Tools?.Count > 0 ? TokenBound.PerCallWithSchemas : 0);

    public static IEnumerable<string> ListTexts(ChatOptions options) => (options.Tools ?? []).OfType<AIFunctionDeclaration>()
        .Select(tool => $"{tool.Name} {tool.Description} {tool.JsonSchema.GetRawText()}");

    public static IEnumerable<string> ListTexts(ChatMessage message) => message.Contents.Select(content => content switch
    {
        { RawRepresentation: ModelToolCall call } => $"{call.Name} {call.Arguments}",
        FunctionResultContent result => $"{result.Result}",
        _ => $"{content}",
    });
}
