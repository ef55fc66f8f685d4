using System.Diagnostics;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Telemetry;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>
/// Records an attempt at a provider as a span. That happens at its end, because a call is an iterator, and a span that
/// starts in one is no longer current after the first yield.
/// </summary>
internal static class AttemptTrace
{
    /// <param name="ended">The attempt's entry in the ledger.</param>
    /// <param name="took">The time that it has spent with the provider, until now.</param>
    public static void Record(V1.AiCall ended, Exchange exchange, ProviderFailure? failure, TimeSpan took)
    {
        using var span = AiSpan.StartOperation(
            exchange is EmbeddingPassThrough ? "embeddings" : "chat",
            ended.Model,
            start: DateTimeOffset.UtcNow - took,
            kind: ActivityKind.Client);
        if (span is null) return;
        span.Set("gen_ai.provider.name", NameProvider(ended.Provider));
        span.Set("gen_ai.request.model", ended.Model);
        span.Set("vivim.call", ended.Id);
        span.Set("vivim.cost_micros", ended.CostMicros);
        if (exchange.Progress.Usage is { } usage)
        {
            span.Set("gen_ai.usage.input_tokens", usage.InputTokens);
            span.Set("gen_ai.usage.cache_read.input_tokens", usage.CachedTokens);
            span.Set("gen_ai.usage.cache_creation.input_tokens", usage.CacheWriteTokens);
            span.Set("gen_ai.usage.output_tokens", usage.OutputTokens);
        }

        if (exchange.Progress.Finish is { } finish) span.Set("gen_ai.response.finish_reasons", new[] { NameFinish(finish) });
        if (failure is not null) span.Fail(failure.Refusal);
    }

    private static string NameProvider(string provider) => provider switch
    {
        Provider.Google => "gcp.gemini",
        Provider.Mistral => "mistral_ai",
        _ => provider,
    };

    private static string NameFinish(Finish finish) => finish switch
    {
        Finish.Stop => "stop",
        Finish.Length => "length",
        Finish.ContentFilter => "content_filter",
        _ => "error",
    };
}
