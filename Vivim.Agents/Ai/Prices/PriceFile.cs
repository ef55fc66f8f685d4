using System.Text.Json;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Prices;

/// <summary>Reads a price table. A slip in it would make calls free or cheap, so nothing is guessed.</summary>
internal static class PriceFile
{
    private const int MaxFileBytes = 1 << 20;

    /// <param name="file">Empty for the table that comes with the program.</param>
    /// <exception cref="SettingsException">The file is no price table.</exception>
    public static PriceList Read(string file)
    {
        try
        {
            using var own = new StreamReader(typeof(PriceFile).Assembly.GetManifestResourceStream("prices.json")!);
            return Parse(file.Length == 0 ? own.ReadToEnd() : RegularFile.ReadText(file, MaxFileBytes));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or JsonException)
        {
            var cause = PrintableText.Of(e.Message, PrintableText.MaxFieldLength);
            throw new SettingsException($"{file} (vivim.ai.prices) is no price table like hocon/prices.json: {cause}");
        }
    }

    private static PriceList Parse(string text)
    {
        var json = JsonElement.Parse(text);
        var table = V1.PriceTable.Parser.ParseJson(text);
        if (FindRepeated(json) is { } twice) throw new InvalidDataException($"it has {twice} twice");
        if (table.Version.Length == 0) throw new InvalidDataException("it has no version");
        HashSet<(string, string)> seen = [];
        foreach (var (i, (price, row)) in table.Prices.Zip(json.Items("prices")).Index())
        {
            var fault = FindFault(price, row)
                ?? (seen.Add((price.Provider, price.Model)) ? null : "repeats an earlier row's model");
            if (fault is not null)
                throw new InvalidDataException($"row {i + 1} ({price.Provider}/{price.Model}) {fault}");
        }

        return new PriceList(table);
    }

    /// <summary>The parser takes a field in two spellings, and lets the last one win.</summary>
    private static string? FindRepeated(JsonElement json) => json.EnumerateObject()
        .GroupBy(field => field.Name.Replace("_", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase)
        .FirstOrDefault(fields => fields.Count() > 1)?.First().Name;

    private static string? FindFault(V1.ModelPrice price, JsonElement row)
    {
        if (FindRepeated(row) is { } twice) return $"has {twice} twice";
        if (Provider.Find(price.Provider) is null)
            return $"needs one of the providers {string.Join(", ", Provider.All.Select(provider => provider.Name))}";
        if (price.Model.Length == 0) return "has no model";
        foreach (var kind in (string[])["input", "output"])
        {
            if ((row.Find($"{kind}Micros") ?? row.Find($"{kind}_micros")) is null)
                return $"has no {kind}Micros: write 0 if it is free";
        }

        long[] prices = [price.InputMicros, price.CachedMicros, price.CacheWriteMicros, price.OutputMicros];
        if (prices.Any(micros => micros is < 0 or > PriceList.MaxPriceMicros)
            || price is not { BatchPercent: >= 0 and <= 100, ImageTokens: >= 0 and <= 1_000_000 })
            return "has a number out of bounds";
        return TokenBound.IsKnown(price.Tokenizer) ? null : "has an unknown tokenizer";
    }
}
