using System.Text.Json;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Moderation.Classifiers;
using Vivim.Agents.Moderation.Waves;
using Vivim.Protocol;

namespace Vivim.Agents.Moderation;

/// <summary>What the agent does about a post that a classifier suspects.</summary>
internal enum SuspicionPolicy
{
    Off,
    Propose,
    Warn,
}

/// <summary>The agent's keys in the section <c>moderation</c> of hocon/vivim.conf.</summary>
/// <param name="MinReporters">How many accounts must report a post that breaks no rule before a person is asked.</param>
internal sealed record ModerationSettings(ModerationCore Rules, int MinReporters)
{
    private const string TermsKey = "moderation.terms";
    private const string DomainsKey = "moderation.domains";
    private const int MaxClassifierBytes = 32 << 20;

    public SuspicionPolicy Suspected { get; init; }

    /// <summary>The operator's own classifiers, for the node's embedding model. Null for the built-in ones.</summary>
    public ClassifierSet? Classifiers { get; init; }

    public WaveCore Waves { get; init; } = new(MinCopies: 0, MinBurst: 0);

    /// <summary>Whether some reports bring their target before a person.</summary>
    public bool IsEnough(ModerationCase reports) => reports.Reporters + reports.TrustedReporters >= MinReporters;

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ModerationSettings From(SettingsReader reader)
    {
        var rules = new ModerationCore
        {
            Terms = [.. reader.List(TermsKey).Select(ParseTerm)],
            Domains = [.. reader.List(DomainsKey).Select(ParseDomain)],
            MaxLinks = (int)reader.Number("moderation.max-links", 0, 1_000),
            MaxMentions = (int)reader.Number("moderation.max-mentions", 0, 1_000),
            MaxRepeats = (int)reader.Number("moderation.max-repeats", 0, 1_000),
        };
        return new ModerationSettings(rules, (int)reader.Number("moderation.min-reporters", 1, 1_000))
        {
            Suspected = ReadPolicy(reader),
            Classifiers = ReadClassifiers(reader),
            Waves = new WaveCore(
                (int)reader.Number("moderation.min-copies", 0, WaveLog.MaxListed),
                (int)reader.Number("moderation.min-burst", 0, WaveLog.MaxListed)),
        };

        PostText ParseTerm(string text) => new PostText(text) is { Words.Length: > 0 } term
            ? term
            : throw reader.Wrong(TermsKey, text, "words or phrases with a letter or digit, separated by commas");

        string ParseDomain(string text) => new PostText(text).ToHost()
            ?? throw reader.Wrong(DomainsKey, text, "domains such as spam.example, separated by commas");
    }

    private static SuspicionPolicy ReadPolicy(SettingsReader reader)
    {
        const string key = "moderation.suspected";
        var policy = Enum.Parse<SuspicionPolicy>(reader.OneOf(key, "propose", "warn", "off"), ignoreCase: true);
        reader.RequireTogether(
            key,
            "moderation.warn",
            policy != SuspicionPolicy.Warn || reader.List("moderation.warn").Contains(ModerationCore.Sensitive),
            $"add {ModerationCore.Sensitive} to the second, or a classifier would hide posts by itself");
        return policy;
    }

    private static ClassifierSet? ReadClassifiers(SettingsReader reader)
    {
        const string key = "moderation.classifiers";
        var path = reader.Text(key);
        if (path.Length == 0) return null;
        try
        {
            var own = ClassifierSet.Parse(RegularFile.ReadText(path, MaxClassifierBytes));
            return own.Model == AiSettings.From(reader).EmbeddingModel.ComputeId()
                ? own
                : throw reader.Wrong(key, path, "classifiers that were trained on the model of ai.embedding-model");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw reader.Wrong(key, path, $"a file of classifiers, or nothing ({e.Message})");
        }
    }
}
