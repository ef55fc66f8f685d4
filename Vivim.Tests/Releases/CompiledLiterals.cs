using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Vivim.Tests.Releases;

/// <summary>Finds names in the assemblies beside a node's program, because no running node shows all of them.</summary>
internal static class CompiledLiterals
{
    public static List<string> ListMetrics(string gateway) => List(gateway, "vivim.", "Gauge|Counter|Histogram");

    /// <summary>Lists the HTTP routes that no proto declares.</summary>
    public static List<string> ListRoutes(string gateway) => List(gateway, "/", "^Map(?!ToIP)");

    /// <summary>Lists the texts with a prefix, in the methods that call something whose name matches a pattern.</summary>
    private static List<string> List(string gateway, string prefix, string called)
    {
        var pattern = new Regex(called, RegexOptions.None, TimeSpan.FromSeconds(10));
        List<string> texts = [];
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(gateway)!, "Vivim.*.dll"))
        {
            using var module = ModuleDefinition.ReadModule(file);
            texts.AddRange(
                from method in module.GetTypes().SelectMany(type => type.Methods)
                where method.HasBody
                let operands = method.Body.Instructions.Select(instruction => instruction.Operand)
                where operands.OfType<MethodReference>().Any(reference => pattern.IsMatch(reference.Name))
                from text in operands.OfType<string>()
                where text.StartsWith(prefix, StringComparison.Ordinal)
                select text);
        }

        return texts;
    }
}
