using System.Text.Json;
using Vivim.Cli.Output;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Tests.Gateway.Content;
using Vivim.Tests.Transport.Tor;

namespace Vivim.Tests.Gateway;

/// <summary>Real nodes of different operators over WebSocket and Tor, looked at with the command line.</summary>
[SoakTest(SoakPart.Tor)]
[Collection(ClusterCollection.Name)]
public sealed class TransportNodeTests : IDisposable
{
    private readonly NodeFiles ann = new();
    private readonly NodeFiles bob = new();

    public void Dispose()
    {
        ann.Dispose();
        bob.Dispose();
    }

    [Fact]
    [SystemTest(SystemPart.Transports)]
    public async Task Two_operators_keep_one_chain_over_WebSocket_and_the_commands_say_why()
    {
        var closed = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}";
        var webSocket = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}/ws";
        // Nothing listens at Bob's address, so the only connection is the one that he dials.
        await Found([closed, webSocket], bobAddress: $"/ip4/127.0.0.1/tcp/{FreePort.Next()}");
        await using var annNode = NodeProcess.Launch(new NodeStart(ann) { Settings = $"peers.listen = \"{webSocket}\"" });
        await using var bobNode = await NodeProcess.StartAsync(bob, $"peers.tor.socks = \"127.0.0.1:{FreePort.Next()}\"");
        await annNode.ReadyAsync();

        // Each has half of the power, so every block needs the votes of both.
        var person = await bobNode.RegisterPersonAsync();
        await Eventually.Async(async () => (await Run(annNode, ann, "id", "show", $"{person.Did}")).ExitCode == 0);

        var listed = (await Json(bobNode, bob, "peers", "list")).GetProperty("peers")[0];
        var annId = listed.GetProperty("peerId").GetString()!;
        Assert.Equal("websocket", listed.GetProperty("connections")[0].GetProperty("transport").GetString());
        var why = (await Run(bobNode, bob, "peers", "why", annId)).Output;
        Assert.StartsWith($"connected over websocket, because tcp at {closed} has failed (connection refused)\n", why);
        Assert.Contains("reachable, in use", why, StringComparison.Ordinal);

        var annChecks = await Run(annNode, ann, "net", "doctor");
        Assert.Equal(ExitCodes.Success, annChecks.ExitCode);
        Assert.Matches($"websocket +works .*\n +{webSocket}\n", annChecks.Output);
        Assert.Matches("tor +off .*install tor", annChecks.Output);
        var bobChecks = await Run(bobNode, bob, "net", "doctor");
        Assert.Equal(ExitCodes.Failure, bobChecks.ExitCode);
        Assert.Matches("tcp +dials-only +to listen, add", bobChecks.Output);
        Assert.Matches("tor +failing +the Tor daemon does not answer", bobChecks.Output);
    }

    [Fact]
    public async Task A_node_without_peers_still_says_how_to_set_up_each_transport()
    {
        await using var node = await NodeProcess.StartAsync(ann);

        var checks = (await Json(node, ann, "net", "doctor")).GetProperty("transports").EnumerateArray().ToList();

        Assert.Equal(
            ["tcp", "websocket", "http3", "tor", "webrtc"],
            checks.Select(check => check.GetProperty("transport").GetString()));
        Assert.All(checks, check => Assert.Equal("off", check.GetProperty("health").GetString()));
        Assert.EndsWith("add /ip4/0.0.0.0/tcp/4002/ws to peers.listen", checks[1].GetProperty("detail").GetString());
    }

    [Fact]
    public async Task A_tor_only_node_without_a_network_follows_the_chain_also_after_Tor_restarts()
    {
        Need.Present(TorNetwork.Missing);
        Need.Namespaces();
        await using var network = await TorNetwork.Start();
        var annTor = await network.AddClient();
        var bobTor = await network.AddClient();
        var port = FreePort.Next();
        // A node that leaked would try the two ordinary addresses, which the counters of its namespace would show.
        await Found(["onion", $"/dns4/ann.invalid/tcp/{port}", $"/ip4/192.0.2.1/tcp/{port}/ws"], bobAddress: null);
        await using var annNode = await NodeProcess.StartAsync(ann, TorOnly(annTor));
        await using var bobNode = NodeProcess.Launch(new NodeStart(bob)
        {
            Settings = TorOnly(bobTor),
            Arguments = [],
            Under = ["unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh"],
        });

        await BobLearnsOfANewPerson();
        await annTor.Kill();
        await bobTor.Kill();
        await annTor.Start(TorNetwork.Bootstrapped);
        await bobTor.Start(TorNetwork.Bootstrapped);
        await BobLearnsOfANewPerson();

        var seenByAnn = (await Json(annNode, ann, "peers", "list")).GetProperty("peers")[0].GetProperty("peerId")
            .GetString()!;
        var shown = await Json(annNode, ann, "peers", "show", seenByAnn);
        Assert.Equal("tor", shown.GetProperty("connections")[0].GetProperty("transport").GetString());
        var announced = shown.GetProperty("description").GetProperty("addresses").EnumerateArray();
        Assert.StartsWith("/onion3/", Assert.Single(announced).GetString());
        await Eventually.Async(
            async () => (await Run(annNode, ann, "net", "doctor")).Output.Contains("tor        works"));
        var counters = await File.ReadAllLinesAsync($"/proc/{bobNode.Id}/net/snmp");
        Assert.Equal(0, Count(counters, "Ip", "OutNoRoutes"));
        Assert.Equal(0, Count(counters, "Udp", "OutDatagrams"));

        async Task BobLearnsOfANewPerson()
        {
            var person = await annNode.RegisterPersonAsync();
            string[] show =
                ["nsenter", "--net", "--target", $"{bobNode.Id}", .. BuiltProgram.Cli(), "id", "show", $"{person.Did}"];
            await Eventually.ValueAsync(
                () => Record.ExceptionAsync(() => SystemProgram.RunAsync(show)).AsTask(),
                failure => failure is null,
                failure =>
                    $"{failure?.Message}\n{string.Join('\n', bobNode.Output)}\n{string.Join('\n', annNode.Output)}",
                TimeSpan.FromMinutes(5));
        }
    }

    private static string TorOnly(TorDaemon tor) =>
        $"peers {{ privacy = tor-only, tor {{ socks = \"unix:{tor.SocksPath}\", control = \"unix:{tor.ControlPath}\", "
        + $"target = \"unix:{tor.PathOf("target")}\" }} }}";

    /// <summary>Each protocol has a line of names and a line of numbers.</summary>
    private static int Count(string[] snmp, string protocol, string name)
    {
        var lines = snmp.Where(line => line.StartsWith($"{protocol}:", StringComparison.Ordinal)).Select(line => line.Split(' ')).ToList();
        return int.Parse(lines[1][Array.IndexOf(lines[0], name)]);
    }

    private static Task<(int ExitCode, string Output, string Error)> Run(
        NodeProcess node, NodeFiles files, params string[] command) =>
        new CommandLine(files.PathOf("keys")).RunAsync(
            node, [.. command, "--key", Path.Combine(files.Data, "keys", "operator.key")]);

    private static async Task<JsonElement> Json(NodeProcess node, NodeFiles files, params string[] command)
    {
        var (exitCode, output, error) = await Run(node, files, [.. command, "--json"]);
        Assert.True(exitCode == ExitCodes.Success, error);
        return JsonElement.Parse(output);
    }

    /// <summary>Holds the ceremony.</summary>
    /// <param name="bobAddress">Null if Bob has no validator, and only follows.</param>
    private async Task Found(string[] annAddresses, string? bobAddress)
    {
        await Genesis("init", "transports", "--parameter", "registrationWorkBits=0");
        await Genesis(["add-validator", "ann", "--data", ann.Data, .. annAddresses.SelectMany(one => (string[])["--address", one])]);
        if (bobAddress is not null) await Genesis("add-validator", "bob", "--data", bob.Data, "--address", bobAddress);
        await Genesis("build");
        await Genesis("sign", "--data", ann.Data);
        if (bobAddress is not null) await Genesis("sign", "--data", bob.Data);
        await Genesis("check", "--install", ann.Data);
        await Genesis("check", "--install", bob.Data);

        Task Genesis(params string[] arguments) =>
            new CommandLine(ann.PathOf("keys")).DoAsync(
                null, ["genesis", .. arguments, "--ceremony", ann.PathOf("ceremony")]);
    }
}
