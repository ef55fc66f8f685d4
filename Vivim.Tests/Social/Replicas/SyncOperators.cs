using System.Text.Json.Nodes;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.Replicas;

/// <summary>Two operators' nodes, connected by libp2p, and a command line for both. The first has the validator.</summary>
public sealed class SyncOperators : IAsyncLifetime
{
    internal const int MaxLogs = 5;

    internal TemporaryFolder Folder { get; } = new();

    internal List<InnerGateway> Nodes { get; } = [];

    internal List<VivimClient> Clients { get; } = [];

    internal TimeProvider Clock { get; private set; } = TimeProvider.System;

    internal KeyStore Keys => new(Folder.PathOf("keys"));

    public async ValueTask InitializeAsync()
    {
        await Found();
        await Join();
    }

    /// <summary>Starts the first operator.</summary>
    internal Task Found(params (string, string)[] settings) => Start([("peers.listen", "/ip4/127.0.0.1/tcp/0"), .. settings]);

    /// <summary>Starts another operator, and connects it to the first.</summary>
    internal async Task Join(params (string, string)[] settings)
    {
        var address = (await Clients[0].OperatePeers(Nodes[0].OperatorKey).ListAsync()).OwnAddresses[0];
        Directory.CreateDirectory(Folder.PathOf($"node{Nodes.Count}/keys"));
        File.Copy(Folder.PathOf("node0/genesis"), Folder.PathOf($"node{Nodes.Count}/genesis"));
        using var key = SigningKey.Generate();
        key.WriteTo(Folder.PathOf($"node{Nodes.Count}/keys/operator.key"));
        await Start([("peers.connect", address), .. settings]);
    }

    /// <summary>Starts both operators again, with clocks that are ahead. The command line's tokens are then too old for them.</summary>
    internal async Task RestartLater(TimeSpan offset, params (string, string)[] settings)
    {
        await Stop();
        Clients.Clear();
        Nodes.Clear();
        Clock = OffsetClock.Of(offset);
        settings = [.. settings, ("testing.clock-offset", $"{(long)offset.TotalSeconds}s")];
        await Found(settings);
        var address = (await Clients[0].OperatePeers(Nodes[0].OperatorKey).ListAsync()).OwnAddresses[0];
        await Start([("peers.connect", address), .. settings]);
    }

    /// <summary>Ends the newest operator, and deletes its data.</summary>
    internal async Task LoseNewest()
    {
        var last = Nodes.Count - 1;
        Clients[last].Dispose();
        await Nodes[last].DisposeAsync();
        Clients.RemoveAt(last);
        Nodes.RemoveAt(last);
        Directory.Delete(Folder.PathOf($"node{last}"), recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        Folder.Dispose();
    }

    private async Task Stop()
    {
        Clients.ForEach(client => client.Dispose());
        foreach (var node in Enumerable.Reverse(Nodes)) await node.DisposeAsync();
    }

    internal async Task<(int ExitCode, string Output, string Error)> Invoke(
        string command, int node = 0, string keys = "keys")
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var vivim = new VivimCommand(new KeyStore(Folder.PathOf(keys)), output, error);
        var exitCode = await vivim.RunAsync([.. command.Split(' '), "--node", Nodes[node].Grpc.OriginalString]);
        return (exitCode, output.ToString(), error.ToString());
    }

    internal async Task<JsonNode> Run(string command, int node = 0, string keys = "keys")
    {
        var (exitCode, output, error) = await Invoke($"{command} --json", node, keys);
        Assert.True(exitCode == 0, $"{command}: {error}");
        return JsonNode.Parse(output)!;
    }

    internal async Task<string> Reason(string command, int node = 0) =>
        $"{JsonNode.Parse((await Invoke($"{command} --json", node)).Error)!["error"]!["reason"]}";

    internal async Task<Did> Register(string name)
    {
        await Run($"key new {name}");
        return Did.Parse(
            $"{(await Run($"id register --recovery {Folder.PathOf($"{name}.recovery")} --key {name}"))["did"]}");
    }

    internal async Task AddDevice(string owner, string name, string options = "--allow message")
    {
        var request = (await Run($"device add {name} --for {owner}"))["request"];
        await Run($"device approve {name} {request} {options} --key {owner}");
    }

    /// <summary>Waits until the second node has certified all that the first has committed.</summary>
    internal async Task CatchUp()
    {
        var height = (await Clients[0].GetStatusAsync()).Height;
        await Eventually.Async(async () => (await Clients[1].GetStatusAsync()).Height > height);
    }

    private async Task Start((string, string)[] own)
    {
        (string, string)[] settings =
            [.. MessageNode.Settings, .. own, ("feeds.patience", "10s"), ("sync.max-logs", $"{MaxLogs}")];
        Nodes.Add(await InnerGateway.StartAsync(Folder.PathOf($"node{Nodes.Count}"), [], settings));
        Clients.Add(VivimClient.Connect(Nodes[^1].Grpc, time: Clock));
    }
}
