using System.Text.RegularExpressions;
using Mono.Cecil;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>Lists a program's metrics. No node shows all of them, and only a node shows their types and labels.</summary>
internal static partial class MetricNames
{
    /// <summary>Reads the instruments' names from the assemblies beside a node's program.</summary>
    public static List<string> ReadDeclared(string gateway)
    {
        List<string> names = [];
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(gateway)!, "Vivim.*.dll"))
        {
            using var module = ModuleDefinition.ReadModule(file);
            names.AddRange(
                from method in module.GetTypes().SelectMany(type => type.Methods)
                where method.HasBody
                let operands = method.Body.Instructions.Select(instruction => instruction.Operand)
                where operands.OfType<MethodReference>().Any(called => Instrument().IsMatch(called.Name))
                from text in operands.OfType<string>()
                where text.StartsWith("vivim.", StringComparison.Ordinal)
                select text);
        }

        return names;
    }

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

    /// <summary>Lists the metrics and labels that are gone.</summary>
    public static IEnumerable<string> FindBreaks(
        Dictionary<string, HashSet<string>> released, Dictionary<string, HashSet<string>> current)
    {
        foreach (var (metric, labels) in released)
        {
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

    [GeneratedRegex("Gauge|Counter|Histogram", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Instrument();

    [GeneratedRegex("""(?<=[{,])\w+(?==")""", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Label();
}
