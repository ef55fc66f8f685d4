using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;

namespace Vivim.Tests.Gateway;

/// <summary>Shares one node among the tests that neither use up its limits nor read its history.</summary>
[CollectionDefinition(Name)]
public sealed class AdministeredCollection : ICollectionFixture<AdministeredNode>
{
    public const string Name = "administered";
}

/// <summary>A node of two validators with its operator key, and a key that its settings name as an operator's.</summary>
public sealed class AdministeredNode : IAsyncLifetime
{
    private readonly NodeFiles files = new();

    internal SigningKey Named { get; } = SigningKey.Generate();

    internal SigningKey Own { get; private set; } = null!;

    internal NodeProcess Node { get; private set; } = null!;

    internal string ChainId { get; private set; } = "";

    internal string OwnKeyFile => Path.Combine(files.Data, "keys", "operator.key");

    public async ValueTask InitializeAsync()
    {
        Node = await NodeProcess.StartAsync(files, $"operators = \"{Did.OfKey(Named.PublicKey)}\", genesis.validators = 2");
        ChainId = (await Node.Client.GetStatusAsync()).ChainId;
        Own = SigningKey.ReadFrom(OwnKeyFile);
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        Named.Dispose();
        Own?.Dispose();
        files.Dispose();
    }

    internal string TokenOf(SigningKey key, TimeSpan age = default, string? chainId = null, string node = "127.0.0.1") =>
        CallerToken.Sign(chainId ?? ChainId, node, key, (DateTimeOffset.UtcNow - age).ToUnixTimeMilliseconds(), TimeSpan.FromMinutes(1))
            .ToText();

    /// <summary>Runs a command line as a shell would.</summary>
    internal async Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] command)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var exitCode = await new VivimCommand(new KeyStore(files.PathOf("keys")), output, error).RunAsync(
            [.. command, "--node", Node.Grpc.OriginalString]);
        return (exitCode, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command line with the node's operator key; it is to succeed.</summary>
    internal async Task<string> DoAsync(params string[] command)
    {
        var (exitCode, output, error) = await RunAsync([.. command, "--key", OwnKeyFile]);
        Assert.True(exitCode == ExitCodes.Success, $"{string.Join(' ', command)}: exit code {exitCode}, {error}");
        return output;
    }

    internal async Task<JsonElement> DoJsonAsync(params string[] command) =>
        JsonElement.Parse(await DoAsync([.. command, "--json"]));
}
