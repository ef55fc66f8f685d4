using System.Text.Json.Nodes;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Cli;

/// <summary>Runs the command line as a process. Its keys lie beside a node's files.</summary>
internal sealed class CliProcess(NodeFiles files)
{
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The folder of the node's keys. A cluster has it in its network folder.</summary>
    public string NodeKeys { get; init; } = Path.Combine(files.Data, "keys");

    public IReadOnlyList<string> Program { get; init; } = BuiltProgram.Cli();

    /// <summary>Further variables of the process.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Runs a command that must succeed, and returns its JSON. Several lines become an array.</summary>
    /// <param name="node">Null for a command that needs none.</param>
    /// <param name="command">Its words, of which <c>@NAME</c> is a path beside the node's data folder.</param>
    public Task<JsonNode> RunAsync(NodeProcess? node, string command) => RunAsync([], node, command);

    /// <summary>Runs a command that must fail with the exit code 1, and returns its standard error.</summary>
    public async Task<string> FailAsync(NodeProcess node, string command)
    {
        var errors = files.PathOf("stderr");
        await RunAsync(["sh", "-c", "\"$@\" 2> \"$0\"; [ $? = 1 ]", errors], node, command);
        return await File.ReadAllTextAsync(errors);
    }

    /// <summary>Makes a key, registers it and opens its mailbox. Returns the DID.</summary>
    public async Task<string> JoinAsync(NodeProcess node, string name)
    {
        await RunAsync(null, $"key new {name}");
        var registered = await RunAsync(node, $"id register --key {name}");
        await RunAsync(node, $"messages --key {name}");
        return $"{registered["did"]}";
    }

    /// <summary>Repeats a query until its JSON has some text, and returns that JSON.</summary>
    public Task<JsonNode> AwaitAsync(NodeProcess node, string query, string expected) => Eventually.ValueAsync(
        () => RunAsync(node, query),
        json => json.ToJsonString().Contains(expected, StringComparison.Ordinal),
        json => $"`{query}` does not show {expected}: {json}");

    private async Task<JsonNode> RunAsync(string[] wrapper, NodeProcess? node, string command)
    {
        var words = command.Split(' ').Select(word => word.StartsWith('@') ? files.PathOf(word[1..]) : word);
        var environment = new Dictionary<string, string>(Environment)
        {
            ["XDG_CONFIG_HOME"] = files.PathOf("config"),
            ["VIVIM_OPERATOR_KEY"] = Path.Combine(NodeKeys, "operator.key"),
        };
        if (node is not null) environment["VIVIM_NODE"] = node.Grpc.OriginalString;

        var output = await SystemProgram.RunWithinAsync(Timeout, [.. wrapper, .. Program, .. words, "--json"], environment);
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!).ToArray();
        return lines is [var only] ? only : new JsonArray(lines);
    }
}
