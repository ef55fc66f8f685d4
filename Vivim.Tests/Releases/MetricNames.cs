using System.Text.RegularExpressions;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>Compares the types and labels of metrics, which only a running node shows.</summary>
internal static partial class MetricNames
{
    /// <summary>Returns the names of the labels by metric. A key is a name and a type, such as "vivim_ready gauge".</summary>
    public static async Task<Dictionary<string, HashSet<string>>> ScrapeAsync(NodeProcess node)
    {
        using var http = new HttpClient();
        var text = await http.GetStringAsync(new Uri(node.Http, "metrics"));
        return text.Split("# TYPE ")
            .Where(family => family.StartsWith("vivim_", StringComparison.Ordinal))
            .ToDictionary(
                family => family[..family.IndexOf('\n')],
                family => Label().Matches(family).Select(label => label.Value).ToHashSet());
    }

    /// <summary>Lists the metrics and labels that are gone, unless CHANGELOG.md names the metric.</summary>
    public static IEnumerable<string> FindBreaks(
        Dictionary<string, HashSet<string>> released, Dictionary<string, HashSet<string>> current)
    {
        foreach (var (metric, labels) in released)
        {
            if (Changelog.Current.Names(metric.Split(' ')[0])) continue;
            if (current.TryGetValue(metric, out var kept))
            {
                foreach (var label in labels.Except(kept)) yield return $"{metric} has lost the label {label}";
            }
            else if (!metric.EndsWith(" counter", StringComparison.Ordinal))
            {
                // A counter may be absent, because it appears only with its first event.
                yield return $"{metric} is gone";
            }
        }
    }

    [GeneratedRegex("""(?<=[{,])\w+(?==")""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Label();
}
