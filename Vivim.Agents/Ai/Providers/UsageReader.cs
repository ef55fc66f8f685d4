using System.Text.Json;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// Reads each provider's count of tokens. Providers leave out a count of 0. Null means no count at all.
/// </summary>
internal static class UsageReader
{
    /// <summary>Reads the usage of a chat completion, a response or an embedding.</summary>
    public static V1.AiUsage? ReadOpenAi(JsonElement usage)
    {
        var inputDetails = usage.Find("prompt_tokens_details") ?? usage.Get("input_tokens_details");
        var outputDetails = usage.Find("completion_tokens_details") ?? usage.Get("output_tokens_details");
        var input = usage.Number("prompt_tokens") ?? usage.Number("input_tokens") ?? 0;
        var output = usage.Number("completion_tokens") ?? usage.Number("output_tokens") ?? 0;
        return NullIfEmpty(new()
        {
            InputTokens = input,
            CachedTokens = inputDetails.Number("cached_tokens") ?? 0,
            CacheWriteTokens = inputDetails.Number("cache_write_tokens") ?? 0,

            // Some compatible servers count reasoning only in the total.
            OutputTokens = input > 0 && output >= 0
                ? Math.Max(output, usage.Number("total_tokens") - input ?? 0)
                : output,
            ReasoningTokens = outputDetails.Number("reasoning_tokens") ?? 0,
        });
    }

    /// <param name="earlier">The count at a stream's start, which the last event need not repeat.</param>
    public static V1.AiUsage? ReadAnthropic(JsonElement usage, V1.AiUsage? earlier = null)
    {
        if (usage.Number("output_tokens") is not { } output) return null;
        earlier ??= new();
        var cached = usage.Number("cache_read_input_tokens") ?? earlier.CachedTokens;
        var written = usage.Number("cache_creation_input_tokens") ?? earlier.CacheWriteTokens;
        var fresh = usage.Number("input_tokens")
            ?? (earlier.InputTokens - earlier.CachedTokens - earlier.CacheWriteTokens);
        return NullIfEmpty(new()
        {
            InputTokens = fresh + cached + written,
            CachedTokens = cached,
            CacheWriteTokens = written,
            OutputTokens = output,
            ReasoningTokens = usage.Get("output_tokens_details").Number("thinking_tokens") ?? 0,
        });
    }

    public static V1.AiUsage? ReadGoogle(JsonElement usage)
    {
        var thoughts = usage.Number("thoughtsTokenCount") ?? 0;
        return NullIfEmpty(new()
        {
            InputTokens = (usage.Number("promptTokenCount") ?? 0) + (usage.Number("toolUsePromptTokenCount") ?? 0),
            CachedTokens = usage.Number("cachedContentTokenCount") ?? 0,
            OutputTokens = (usage.Number("candidatesTokenCount") ?? 0) + thoughts,
            ReasoningTokens = thoughts,
        });
    }

    public static V1.AiUsage? ReadOllama(JsonElement last) =>
        NullIfEmpty(
            new() { InputTokens = last.Number("prompt_eval_count") ?? 0, OutputTokens = last.Number("eval_count") ?? 0 });

    private static V1.AiUsage? NullIfEmpty(V1.AiUsage usage) =>
        usage is { InputTokens: 0, OutputTokens: 0 } ? null : usage;
}
