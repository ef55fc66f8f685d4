using System.Text.RegularExpressions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Prices;

/// <summary>The price table, and what a call costs by it.</summary>
internal sealed partial class PriceList(V1.PriceTable table)
{
    /// <summary>The row for every model of a provider.</summary>
    public const string AnyModel = "*";

    /// <summary>The highest price of a million tokens.</summary>
    public const long MaxPriceMicros = 10_000_000_000;

    /// <summary>No real call counts more tokens. With <see cref="MaxPriceMicros"/>, it keeps every cost far from an overflow.</summary>
    private const long MaxTokens = 100_000_000;

    private const long TokensPerPrice = 1_000_000;

    /// <summary>This snapshot costs more than gpt-4o, so it needs a row of its own.</summary>
    private const string DearerSnapshot = "gpt-4o-2024-05-13";

    private readonly Dictionary<(string Provider, string Model), V1.ModelPrice> rows =
        table.Prices.ToDictionary(price => (price.Provider, price.Model));

    public V1.PriceTable Table => table;

    [GeneratedRegex(@"-20\d\d(-\d\d-\d\d|\d{4})$", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex DateSuffix { get; }

    /// <summary>The most that a call can cost, in micros: every input token at the highest input price, and the whole output.</summary>
    /// <param name="percent">100, or the model's percentage for a batch.</param>
    public static long WorstCase(V1.ModelPrice price, long inputTokens, long outputTokens, int percent = 100) => Micros(
        ((Int128)inputTokens * Math.Max(price.InputMicros, Math.Max(price.CachedMicros, price.CacheWriteMicros)))
        + ((Int128)outputTokens * price.OutputMicros),
        percent);

    /// <summary>What a call costs, in micros. Null if no real call has such a usage.</summary>
    /// <param name="percent">100, or the model's percentage for a batch.</param>
    public static long? Cost(V1.ModelPrice price, V1.AiUsage usage, int percent = 100)
    {
        var fresh = usage.InputTokens - usage.CachedTokens - usage.CacheWriteTokens;
        long[] counts = [usage.InputTokens, usage.CachedTokens, usage.CacheWriteTokens, fresh, usage.OutputTokens, usage.ReasoningTokens];
        if (counts.Any(count => count is < 0 or > MaxTokens)) return null;
        return Micros(
            ((Int128)fresh * price.InputMicros)
            + ((Int128)usage.CachedTokens * (price.HasCachedMicros ? price.CachedMicros : price.InputMicros))
            + ((Int128)usage.CacheWriteTokens * (price.HasCacheWriteMicros ? price.CacheWriteMicros : price.InputMicros))
            + ((Int128)usage.OutputTokens * price.OutputMicros),
            percent);
    }

    /// <summary>A model's own row, or else its provider's row for every model. Null if the model has no price.</summary>
    public V1.ModelPrice? Find(string provider, string model) =>
        FindOwn(provider, model) ?? rows.GetValueOrDefault((provider, AnyModel));

    /// <summary>Whether a model has a row, or is a dated snapshot of one that has.</summary>
    public bool HasOwnPrice(string provider, string model) => FindOwn(provider, model) is not null;

    /// <summary>The models of a provider that have a row of their own, the default model first.</summary>
    public IEnumerable<string> ModelsOf(string provider) =>
        table.Prices.Where(price => price.Provider == provider && price.Model != AnyModel).Select(price => price.Model);

    /// <summary>Rounds up, once for each call.</summary>
    private static long Micros(Int128 tokensTimesPrice, int percent) =>
        (long)(((tokensTimesPrice * percent) + (100 * TokensPerPrice) - 1) / (100 * TokensPerPrice));

    private V1.ModelPrice? FindOwn(string provider, string model) =>
        rows.GetValueOrDefault((provider, model))
        ?? (model == DearerSnapshot ? null : rows.GetValueOrDefault((provider, DateSuffix.Replace(model, ""))));
}
