using System.Text.Json;
using Vivim.Faults.Processes;

namespace Vivim.Tests;

/// <summary>Runs the scripts in tests/interop, which use independent implementations.</summary>
internal static class Interop
{
    public static string Node { get; } = Repository.PathOf("tests", "interop", "node_modules", ".bin", "node");

    /// <summary>Why the tests are skipped, or null.</summary>
    public static string? Missing => File.Exists(Node) ? null : "it needs Node.js: run tests/interop/install.sh";

    /// <summary>Why the tests that also run code of the web app are skipped, or null.</summary>
    public static string? MissingForWebApp => Directory.Exists(Repository.PathOf("Vivim.Sdk", "node_modules", "ts-mls"))
        ? Missing
        : "it needs the client library's packages: run npm ci in Vivim.Sdk";

    public static async Task<JsonElement> RunAsync(string script, params IEnumerable<string> arguments) =>
        JsonDocument.Parse(await SystemProgram.RunAsync([Node, Repository.PathOf("tests", "interop", script), .. arguments])).RootElement;
}

/// <summary>A test that uses <see cref="Interop"/>. It is skipped if the packages are not installed.</summary>
internal sealed class InteropFactAttribute : FactAttribute
{
    public InteropFactAttribute() => Skip = Interop.Missing!;
}

/// <inheritdoc cref="InteropFactAttribute"/>
internal sealed class InteropTheoryAttribute : TheoryAttribute
{
    public InteropTheoryAttribute() => Skip = Interop.Missing!;
}

/// <summary>A test that uses <see cref="Interop"/> and code of the web app.</summary>
internal sealed class WebAppTheoryAttribute : TheoryAttribute
{
    public WebAppTheoryAttribute() => Skip = Interop.MissingForWebApp!;
}
