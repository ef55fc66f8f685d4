using System.Text.Json.Nodes;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Runs the programs in Vivim.Tests/scripts/interop/mcp.</summary>
internal static class OfficialTools
{
    /// <summary>Why the tests are skipped, or null.</summary>
    public static string? Missing =>
        File.Exists(Interop.Node) && Directory.Exists(PathOf("node_modules")) ? null : "it needs MCP's tools: run ./test.sh system mcp";

    public static string PathOf(params string[] parts) => Repository.PathOfScript(["interop", "mcp", .. parts]);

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
