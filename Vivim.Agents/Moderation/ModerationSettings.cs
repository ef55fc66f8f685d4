using Vivim.Actors.Settings;

namespace Vivim.Agents.Moderation;

/// <summary>The agent's keys in the section <c>moderation</c> of hocon/vivim.conf.</summary>
/// <param name="MinReporters">How many accounts must report a post that breaks no rule before a person is asked.</param>
internal sealed record ModerationSettings(ModerationCore Rules, int MinReporters)
{
    private const string TermsKey = "moderation.terms";
    private const string DomainsKey = "moderation.domains";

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
        return new ModerationSettings(rules, (int)reader.Number("moderation.min-reporters", 1, 1_000));

        PostText ParseTerm(string text) => new PostText(text) is { Words.Length: > 0 } term
            ? term
            : throw reader.Wrong(TermsKey, text, "words or phrases with a letter or digit, separated by commas");

        string ParseDomain(string text) => new PostText(text).ToHost()
            ?? throw reader.Wrong(DomainsKey, text, "domains such as spam.example, separated by commas");
    }
}
