using System.Globalization;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Items;
using Vivim.Agents.Ai.Providers;
using Vivim.Extensions;
using Vivim.Protocol.Input;

namespace Vivim.Agents.Ai.Settings;

/// <summary>The section <c>ai</c> of hocon/vivim.conf, which explains each value, and the AI workers' settings.</summary>
internal sealed record AiSettings
{
    /// <summary>The largest output limit of any call, in tokens.</summary>
    public const int MostOutputTokens = 200_000;

    /// <summary>The largest budget of input tokens.</summary>
    public const int MostInputTokens = 1_000_000;

    /// <summary>The ledger keeps a call for at least this many days.</summary>
    public const int LeastKeepCallsDays = 32;

    public const string Assistant = "assistant", ContextPrep = "context-prep", Memory = "memory", ToolExec = "tool-exec";

    public required string MasterKeyFile { get; init; }

    public required string Marks { get; init; }

    public required string Prices { get; init; }

    public required IReadOnlyList<string> DefaultModels { get; init; }

    /// <summary>Hours of the day in UTC, from 0 to 23.</summary>
    public required IReadOnlyList<int> OffPeakHours { get; init; }

    public required IReadOnlyList<string> OffPeakModels { get; init; }

    public required int MaxOutputTokens { get; init; }

    public required int ReasoningTokens { get; init; }

    public required int MaxInputTokens { get; init; }

    public required TimeSpan Timeout { get; init; }

    public required TimeSpan StalledAfter { get; init; }

    public required int Rounds { get; init; }

    public required TimeSpan LongestPause { get; init; }

    public required TimeSpan WriteOffAfter { get; init; }

    public required TimeSpan KeepCalls { get; init; }

    public required TimeSpan KeepItems { get; init; }

    /// <summary>The bytes of one virtual key's stored items.</summary>
    public required long MaxItemBytes { get; init; }

    /// <summary>The bytes of all stored items.</summary>
    public required long TotalItemBytes { get; init; }

    /// <summary>Null if the node dials providers itself.</summary>
    public required ProviderProxy? Proxy { get; init; }

    public required EmbeddingModelFiles EmbeddingModel { get; init; }

    public required string Tools { get; init; }

    public required ScaleLimits Scale { get; init; }

    public required IReadOnlyList<WorkerConfig> Workers { get; init; }

    public required Schedule Upkeep { get; init; }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static AiSettings From(SettingsReader reader)
    {
        var (second, hour) = (TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        var (least, most) = ((int)reader.Number("ai.scale.least", 1, 64), (int)reader.Number("ai.scale.most", 1, 64));
        reader.RequireTogether("ai.scale.least", "ai.scale.most", least <= most, "make the second at least as large as the first");
        return new()
        {
            MasterKeyFile = reader.Text("ai.master-key-file"),
            Marks = reader.Text("ai.marks"),
            Prices = reader.Text("ai.prices"),
            DefaultModels = reader.List("ai.default-models"),
            OffPeakHours = ReadHours(reader, "ai.off-peak.hours"),
            OffPeakModels = reader.List("ai.off-peak.models"),
            MaxOutputTokens = (int)reader.Number("ai.max-output-tokens", 1, MostOutputTokens),
            ReasoningTokens = (int)reader.Number("ai.reasoning-tokens", 0, MostOutputTokens),
            MaxInputTokens = (int)reader.Number("ai.max-input-tokens", 100, MostInputTokens),
            Timeout = reader.Duration("ai.timeout", second, hour),
            StalledAfter = reader.Duration("ai.stalled-after", second, hour),
            Rounds = (int)reader.Number("ai.rounds", 1, 10),
            LongestPause = reader.Duration("ai.longest-pause", TimeSpan.Zero, TimeSpan.FromMinutes(1)),
            WriteOffAfter = reader.Duration("ai.write-off-after", second, TimeSpan.FromDays(31)),
            KeepCalls = TimeSpan.FromDays(reader.Number("ai.keep-calls-days", LeastKeepCallsDays, 36_500)),
            KeepItems = TimeSpan.FromDays(reader.Number("ai.keep-items-days", 1, 36_500)),
            MaxItemBytes = reader.Bytes(ItemQuota.Setting, 1, TotalQuota.MaxBytes),
            TotalItemBytes = reader.Bytes(ItemQuota.TotalSetting, 1, TotalQuota.MaxBytes),
            Proxy = ReadProxy(reader),
            EmbeddingModel = ReadEmbeddingModel(reader),
            Tools = reader.Text("ai.tools"),
            Scale = new(least, most) { ShrinkAfterSamples = (int)reader.Number("ai.scale.shrink-after-samples", 1, 10_000) },
            Workers =
                [.. ((string[])[Assistant, ContextPrep, Memory, ToolExec]).Select(type => new WorkerSection(reader, type).ReadConfig())],
            Upkeep = new WorkerSection(reader, "gc").ReadSchedule("ai-upkeep", "ai-schedule"),
        };
    }

    /// <summary>The models for a call that names none. Empty lets each provider key use its default model.</summary>
    public IReadOnlyList<string> ModelsAt(DateTimeOffset time) =>
        OffPeakHours.Contains(time.UtcDateTime.Hour) ? [.. OffPeakModels.Union(DefaultModels)] : DefaultModels;

    /// <summary>The output limit of a call that names none.</summary>
    public int DefaultOutputLimit(long reasoningTokens) =>
        MaxOutputTokens + (int)Math.Clamp(reasoningTokens, 0, MostOutputTokens - MaxOutputTokens);

    private static EmbeddingModelFiles ReadEmbeddingModel(SettingsReader reader)
    {
        const string key = "ai.embedding-model";
        var folder = reader.Text(key);
        if (folder.Length == 0) return EmbeddingModelFiles.BuiltIn;
        var files = new EmbeddingModelFiles(folder);
        return files.FindMissing() is { } missing
            ? throw reader.Wrong(key, folder, $"a folder with {missing}, or nothing")
            : files;
    }

    private static ProviderProxy? ReadProxy(SettingsReader reader)
    {
        const string key = "ai.proxy.address";
        var text = reader.Text(key);
        if (text.Length == 0) return null;
        if (text.Contains('@', StringComparison.Ordinal))
            throw reader.Wrong(key, "…@…", "an address without a user: set ai.proxy.user and ai.proxy.password-file");
        if (!HostName.TryParseUrl(text, out var address)
            || address is not { Scheme: "http" or "https" or "socks5", PathAndQuery: "/" })
            throw reader.Wrong(key, text, "an address such as http://proxy:3128 or socks5://proxy:1080, or nothing");
        var bypass = reader.List("ai.proxy.bypass")
            .Select(name => string.Join('.', name.Split('.').Select(label => HostName.ToAscii(label) ?? label)));
        return new(address, [.. bypass], reader.Text("ai.proxy.user"), reader.Secret("ai.proxy.password"));
    }

    private static int[] ReadHours(SettingsReader reader, string key)
    {
        var text = reader.Text(key);
        if (text.Length == 0) return [];
        if (text.Split('-') is not [var first, var second] || Hour(first) is not { } from || Hour(second) is not { } to || from == to)
            throw reader.Wrong(key, text, "two different hours from 0 to 24, such as 22-6, or nothing");
        return [.. Enumerable.Range(from, to > from ? to - from : to + 24 - from).Select(hour => hour % 24)];

        static int? Hour(string digits) =>
            int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var hour) && hour <= 24 ? hour : null;
    }
}
