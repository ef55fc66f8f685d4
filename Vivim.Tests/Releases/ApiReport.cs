using System.Text.RegularExpressions;

namespace Vivim.Tests.Releases;

/// <summary>Reads the declarations that PublicApiGenerator writes for C#, and API Extractor for TypeScript.</summary>
internal static partial class ApiReport
{
    [GeneratedRegex(
        @"^(?:public[\w ]*? (?:class|interface|enum|struct)|export[\w ]*? (?:class|interface|enum|type|function|const)) (?<name>\w+)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex TypeLine { get; }

    [GeneratedRegex(@"(?<name>\w+)(?:<[\w, ]+>)?\??(?:\(|\[\w+ |:| \{| =|;)", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex MemberLine { get; }

    /// <summary>Makes a promise of each line. Its name is <c>Type</c> or <c>Type.Member</c>.</summary>
    public static IEnumerable<Promise> List(string report, string language)
    {
        var type = "";
        foreach (var line in report.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line is ['/' or '[' or '>' or '#' or '`', ..] || line.StartsWith("import ", StringComparison.Ordinal)) continue;
            if (TypeLine.Match(line) is { Success: true } declared)
            {
                type = declared.Groups["name"].Value;
                yield return new Promise(type, $"{language} {line}");
            }
            else if (MemberLine.Match(line) is { Success: true } member)
            {
                yield return new Promise($"{type}.{member.Groups["name"].Value}", $"{language} {line}");
            }
        }
    }
}
