using System.Text.Json;
using Vivim.Faults.Processes;

namespace Vivim.Tests;

/// <summary>Runs the scripts in Vivim.Tests/scripts/interop, which use independent implementations.</summary>
internal static class Interop
{
    public static string Node { get; } = Repository.PathOfScript("interop", "node_modules", ".bin", "node");

    public static async Task<JsonElement> RunAsync(string script, params IEnumerable<string> arguments) =>
        JsonElement.Parse(await SystemProgram.RunAsync([Node, Repository.PathOfScript("interop", script), .. arguments]));
}
