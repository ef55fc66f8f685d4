using System.Diagnostics;

namespace Vivim.Tests.Gateway;

/// <summary>How to start a node.</summary>
internal sealed record NodeStart(NodeFiles Files)
{
    /// <summary>What stands in the section <c>vivim {}</c> of its <c>--config</c>; null for none.</summary>
    public string? Settings { get; init; }

    /// <summary>The Vivim.Gateway.dll to run.</summary>
    public string Assembly { get; init; } = NodeProcess.Assembly;

    public string Data { get; init; } = Files.Data;

    public IReadOnlyList<string> Arguments { get; init; } = ["--http-port", "0", "--grpc-port", "0"];

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>A program and its arguments that runs the node, such as a tracer.</summary>
    public IReadOnlyList<string> Under { get; init; } = [];

    public ProcessStartInfo Info()
    {
        string[] settings = Settings is null ? [] : ["--config", Files.Settings(Settings)];
        string[] command = [.. Under, "dotnet", Assembly, "--data", Data, .. settings, .. Arguments];
        var info = new ProcessStartInfo(command[0], command[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // A node refuses unknown variables, such as those that steer the tests themselves.
        foreach (var name in info.Environment.Keys.Where(name => name.StartsWith("VIVIM_", StringComparison.Ordinal)).ToList())
            info.Environment.Remove(name);

        // No test may fetch the links in its posts.
        if (Arguments.Count == 0) info.Environment["VIVIM_FEEDS_LINK_CARDS"] = "false";
        foreach (var (name, value) in Environment) info.Environment[name] = value;
        return info;
    }
}
