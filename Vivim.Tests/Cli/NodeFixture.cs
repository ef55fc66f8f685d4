using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Demo;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;

namespace Vivim.Tests.Cli;

/// <summary>One real node as its own process, and a folder for a user's keys and files.</summary>
public sealed class NodeFixture : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-e2e-");

    public NodeFixture() => Node = new GatewayProcess(GatewayProcess.Find(), folder.CreateSubdirectory("node").FullName);

    internal GatewayProcess Node { get; }

    public string PathOf(string name) => Path.Combine(folder.FullName, name);

    public async ValueTask InitializeAsync() => await Node.StartAsync(CancellationToken.None);

    /// <summary>Runs a command line as a shell would.</summary>
    public async Task<(int ExitCode, string Output, string Error)> RunAsync(string command)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var vivim = new VivimCommand(new KeyStore(PathOf("keys")), output, error);
        var exitCode = await vivim.RunAsync([.. command.Split(' '), "--json", "--node", Node.Node.OriginalString]);
        return (exitCode, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command line that is to succeed, and reads its JSON.</summary>
    public async Task<JsonElement> DoAsync(string command)
    {
        var (exitCode, output, error) = await RunAsync(command);
        Assert.True(exitCode == ExitCodes.Success, $"{command}: exit code {exitCode}, {error}");
        return JsonElement.Parse(output);
    }

    /// <summary>Runs a command line that is to fail, and reads its reason.</summary>
    public async Task<string?> ReasonOfAsync(string command)
    {
        var (exitCode, output, error) = await RunAsync(command);
        Assert.Equal((ExitCodes.Failure, ""), (exitCode, output));
        return JsonElement.Parse(error).GetProperty("error").GetProperty("reason").GetString();
    }

    public ValueTask DisposeAsync()
    {
        Node.Dispose();
        folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }
}
