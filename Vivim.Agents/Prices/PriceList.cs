using Google.Protobuf;
using Vivim.Actors.Settings;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Prices;

/// <summary>The price table, and what a call costs by it.</summary>
internal sealed class PriceList(V1.PriceTable table)
{
    /// <summary>The row for every model of a provider.</summary>
    public const string AnyModel = "*";

    /// <summary>No real call counts more tokens. With <see cref="MaxPriceMicros"/>, it keeps every cost far from an overflow.</summary>
    private const long MaxTokens = 100_000_000;

    private const long MaxPriceMicros = 10_000_000_000;
    private const long TokensPerPrice = 1_000_000;
    private const int MaxFileBytes = 1 << 20;

    public V1.PriceTable Table => table;

    /// <param name="file">Empty for the table that comes with the program.</param>
    /// <exception cref="SettingsException">The file is no price table.</exception>
    public static PriceList Read(string file)
    {
        try
        {
            using var own = new StreamReader(typeof(PriceList).Assembly.GetManifestResourceStream("prices.json")!);
            var table = V1.PriceTable.Parser.ParseJson(file.Length == 0 ? own.ReadToEnd() : RegularFile.ReadText(file, MaxFileBytes));
            if (table.Version.Length == 0) throw new InvalidDataException("it has no version");
            return table.Prices.FirstOrDefault(price => !IsValid(price)) is { } wrong
                ? throw new InvalidDataException($"{wrong.Model} has a number out of bounds, or an unknown tokenizer")
                : new PriceList(table);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new SettingsException($"{file} (vivim.ai.prices) is no price table like hocon/prices.json: {e.Message}");
        }
    }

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
        if (usage.InputTokens == 0 || counts.Any(count => count is < 0 or > MaxTokens)) return null;
        return Micros(
            ((Int128)fresh * price.InputMicros)
            + ((Int128)usage.CachedTokens * (price.HasCachedMicros ? price.CachedMicros : price.InputMicros))
            + ((Int128)usage.CacheWriteTokens * (price.HasCacheWriteMicros ? price.CacheWriteMicros : price.InputMicros))
            + ((Int128)usage.OutputTokens * price.OutputMicros),
            percent);
    }

    /// <summary>A model's own row, or else its provider's row for every model. Null if the model has no price.</summary>
    public V1.ModelPrice? Find(string provider, string model) =>
        table.Prices.FirstOrDefault(price => price.Provider == provider && price.Model == model)
        ?? table.Prices.FirstOrDefault(price => price.Provider == provider && price.Model == AnyModel);

    /// <summary>The models of a provider that have a row of their own, the default model first.</summary>
    public IEnumerable<string> ModelsOf(string provider) =>
        table.Prices.Where(price => price.Provider == provider && price.Model != AnyModel).Select(price => price.Model);

    /// <summary>Rounds up, once for each call.</summary>
    private static long Micros(Int128 tokensTimesPrice, int percent) =>
        (long)(((tokensTimesPrice * percent) + (100 * TokensPerPrice) - 1) / (100 * TokensPerPrice));

    private static bool IsValid(V1.ModelPrice price) =>
        ((long[])[price.InputMicros, price.CachedMicros, price.CacheWriteMicros, price.OutputMicros])
            .All(p => p is >= 0 and <= MaxPriceMicros)
        && price is { BatchPercent: >= 0 and <= 100, ImageTokens: >= 0 and <= 1_000_000 }
        && TokenBound.IsKnown(price.Tokenizer);
}
