using System.Text.Json.Nodes;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Mcp;

/// <summary>Runs the programs in tests/interop/mcp.</summary>
internal static class OfficialTools
{
    public static string PathOf(params string[] parts) => Repository.PathOf(["tests", "interop", "mcp", .. parts]);

    /// <summary>Runs a program with the tests' Node.js, also for the programs that it starts.</summary>
    public static Task<string> Run(string program, params IEnumerable<string> arguments) => SystemProgram.RunAsync(
        [Interop.Node, PathOf(program), .. arguments],
        new Dictionary<string, string>
        {
            ["PATH"] = $"{Path.GetDirectoryName(Interop.Node)}:{Environment.GetEnvironmentVariable("PATH")}",
        });

    public static async Task<JsonNode> RunForJson(string program, params IEnumerable<string> arguments) =>
        JsonNode.Parse(await Run(program, arguments))!;
}

/// <summary>A test that uses <see cref="OfficialTools"/>. It is skipped if they are not installed.</summary>
internal sealed class OfficialToolsFactAttribute : FactAttribute
{
    public OfficialToolsFactAttribute() => Skip = Interop.Missing
        ?? (Directory.Exists(OfficialTools.PathOf("node_modules")) ? null! : "it needs MCP's tools: run ./test.sh system mcp");
}
