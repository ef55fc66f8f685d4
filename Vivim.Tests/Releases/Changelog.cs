using System.Text.RegularExpressions;

namespace Vivim.Tests.Releases;

/// <summary>What CHANGELOG.md says has changed since the latest release.</summary>
internal sealed partial class Changelog
{
    private readonly List<string> codeSpans;

    public Changelog(string text)
    {
        var heading = ReleaseHeading.Match(text);
        LatestRelease = heading.Groups["version"].Value;
        codeSpans = [.. CodeSpan.Matches(text[..heading.Index]).Select(span => span.Groups["code"].Value)];
    }

    public static Changelog Current { get; } = new(File.ReadAllText(Repository.PathOf("CHANGELOG.md")));

    /// <summary>The first version whose heading has a commit.</summary>
    public string LatestRelease { get; }

    [GeneratedRegex(@"^## (?<version>\S+) \(commit ", RegexOptions.Multiline, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ReleaseHeading { get; }

    [GeneratedRegex("`(?<code>[^`\n]+)`", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex CodeSpan { get; }

    /// <summary>Whether a name stands alone in backticks, in the part that is newer than the latest release.</summary>
    public bool Names(string name) => codeSpans.Contains(name);
}
