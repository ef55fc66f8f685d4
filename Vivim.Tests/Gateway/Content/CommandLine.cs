using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;

namespace Vivim.Tests.Gateway.Content;

/// <summary>A user's command line, with a folder of keys.</summary>
internal sealed class CommandLine(string keys)
{
    public async Task<(int ExitCode, string Output, string Error)> RunAsync(NodeProcess? node, params string[] command)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        string[] address = node is null ? [] : ["--node", node.Grpc.OriginalString];
        var exitCode = await new VivimCommand(new KeyStore(keys), output, error).RunAsync([.. command, .. address]);
        return (exitCode, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command that must succeed, and reads its JSON.</summary>
    public async Task<JsonElement> DoAsync(NodeProcess? node, params string[] command)
    {
        var (exitCode, output, error) = await RunAsync(node, [.. command, "--json"]);
        Assert.True(exitCode == 0, $"{string.Join(' ', command)}: {error}");
        return JsonElement.Parse(output);
    }

    /// <summary>Creates the default key, and registers it.</summary>
    public async Task RegisterAsync(NodeProcess node)
    {
        await DoAsync(null, "key", "new", "default");
        await DoAsync(node, "id", "register");
    }
}
