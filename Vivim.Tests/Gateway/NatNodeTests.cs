using System.Text.Json;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Peers;
using Vivim.Faults.Processes;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>Node processes in the namespaces of tests/nat.sh, which the tests see only through the command line.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Nodes)]
public sealed class NatNodeTests : IAsyncLifetime
{
    private static readonly string Script = Repository.PathOf("tests", "nat.sh");

    private readonly string network = $"vivimnat{Guid.NewGuid():N}"[..16];
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-nat-");
    private readonly SigningKey validator = Person.KeyOf("validator");
    private readonly List<Node> nodes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in nodes)
        {
            await node.Process.KillAsync();
            node.Process.Dispose();
        }

        await SystemProgram.RunAsync([Script, "down", network]);
        folder.Delete(recursive: true);
    }

    [NamespaceFact]
    [SystemTest(SystemPart.Discovery)]
    public async Task Two_nodes_behind_NATs_meet_by_relay_and_then_connect_directly()
    {
        var (one, other) = await StartHomes("cone");

        var relayed = await AwaitRelayedPeer(one, "direct");

        Assert.Equal(other.Id.Value, relayed.GetProperty("peerId").GetString());
        Assert.StartsWith("a hole punch has opened /ip4/11.0.0.12/tcp/", relayed.GetProperty("detail").GetString());
        await Await(one, ["peers", "show", $"{other.Id}"], peer => ListTransports(peer) is ["tcp"]);
        await nodes[0].Process.KillAsync();
        Assert.StartsWith("connected over tcp, because a hole punch", await Run(other, "peers", "why", $"{one.Id}"));
    }

    [NamespaceFact]
    [SystemTest(SystemPart.Discovery)]
    public async Task Behind_symmetric_NATs_they_stay_on_the_relay()
    {
        var (one, other) = await StartHomes("symmetric");

        await AwaitRelayedPeer(one, "relayed", "most likely symmetric");

        var doctor = await Run(other, "net", "doctor");
        Assert.Matches("nat +private +1 of 1 peers could not dial /ip4/11.0.0.12/tcp/4001", doctor);
        Assert.Matches(
            $"relays +ok +reserved at 1 relay;.*\n +/ip4/11.0.0.1/tcp/4001/p2p/{nodes[0].Id}/p2p-circuit\n", doctor);
        var before = CountReceived(await Await(one, ["peers", "show", $"{other.Id}"], _ => true));
        var peer = await Await(one, ["peers", "show", $"{other.Id}"], later => CountReceived(later) > before);
        Assert.All(ListTransports(peer), transport => Assert.Equal("relay", transport));
    }

    [NamespaceFact(NeedsNode = true)]
    public async Task A_node_and_js_libp2p_find_each_other_by_mDNS()
    {
        await SystemProgram.RunAsync([Script, "up", network, "cone"]);
        var node = Start("router1", "discovery.mdns = true");
        using var js = StartJs("home1");

        await js.Ask("start", new { name = "js", listen = "/ip4/192.168.1.2/tcp/4001", with = new[] { "mdns" } });

        // js-libp2p dials nobody by itself, so the connection is the node's.
        await Eventually.Async(async () => $"{await js.Ask("peers", new { node = "js" })}".Contains(node.Id.Value));
        var address = $"/ip4/192.168.1.1/tcp/4001/p2p/{node.Id}";
        await Eventually.Async(async () => $"{await js.Ask("answered", new { node = "js" })}".Contains(address));
    }

    [NamespaceFact(NeedsNode = true)]
    public async Task Js_libp2p_leads_a_node_from_the_relay_to_a_direct_connection()
    {
        await SystemProgram.RunAsync([Script, "up", network, "cone"]);
        using var js = StartJs("public2");
        var relay = Start("public1", "relay.serve = true");
        var relayAddress = $"/ip4/11.0.0.1/tcp/4001/p2p/{relay.Id}";
        var home = Start("home1", $"relay.use = \"{relayAddress}\"");
        await Await(
            home, ["net", "doctor"],
            doctor => doctor.GetProperty("network").GetProperty("circuitAddresses").GetArrayLength() > 0);

        string[] listen = ["/ip4/11.0.0.2/tcp/4002", $"{relayAddress}/p2p-circuit"];
        var target = Multiaddr.Parse(
            $"{await js.Ask("start", new { name = "target", listen, with = new[] { "dcutr" } })}").Peer;
        await Await(home, ["peers", "connect", $"{relayAddress}/p2p-circuit/p2p/{target}"], _ => true);

        var relayed = await AwaitRelayedPeer(home, "direct");
        Assert.Equal("a hole punch has opened /ip4/11.0.0.2/tcp/4002", relayed.GetProperty("detail").GetString());
    }

    private static List<string> ListTransports(JsonElement peer) =>
        [.. peer.GetProperty("connections").EnumerateArray().Select(one => one.GetProperty("transport").GetString()!)];

    private static long CountReceived(JsonElement peer) =>
        peer.GetProperty("connections").EnumerateArray().Sum(one => one.GetProperty("bytesReceived").GetInt64());

    private async Task<(Node One, Node Other)> StartHomes(string kind)
    {
        await SystemProgram.RunAsync([Script, "up", network, kind]);
        var relay = Start("public1", "relay.serve = true");
        var bootstrap = $"bootstrap = \"/ip4/11.0.0.1/tcp/4001/p2p/{relay.Id}\"";
        return (Start("home1", bootstrap), Start("home2", bootstrap));
    }

    /// <summary>The first node has the validator.</summary>
    private Node Start(string host, string settings)
    {
        var genesis = TestChain.GenesisWith(new ChainParameters { EmptyBlockIntervalMs = 2_000 }) with
        {
            Validators = [new($"{Did.OfKey(validator.PublicKey)}", 1)],
        };
        var prepared = OperatorNode.Prepare(
            nodes.Count, folder, network: null, genesis, nodes.Count == 0 ? [validator] : []);
        var id = prepared.Listen().Peer!.Value;
        var file = Path.Combine(folder.FullName, $"{host}.conf");
        File.WriteAllText(
            file,
            $"vivim.data = \"{prepared.Folder}\"\nvivim.peers {{ listen = \"/ip4/0.0.0.0/tcp/4001\", {settings} }}\n");
        var process = LoggedProcess.Start(At(host, [.. BuiltProgram.Gateway(), "--config", file]), $"{file}.log");
        nodes.Add(new Node(host, id, prepared.Folder, process));
        return nodes[^1];
    }

    private PeerProcess StartJs(string host) =>
        new("ip", At(host, [Interop.Node, Repository.PathOf("tests", "interop", "discovery.mjs")]).Skip(1));

    private List<string> At(string host, IEnumerable<string> command) =>
        ["ip", "netns", "exec", $"{network}-{host}", .. command];

    private Task<string> Run(Node node, params string[] command) => SystemProgram.RunAsync(
        At(node.Host, [.. BuiltProgram.Cli(), .. command, "--key", Path.Combine(node.Folder, "keys", "operator.key")]));

    private async Task<JsonElement> AwaitRelayedPeer(Node node, string state, string detail = "")
    {
        return List(await Await(node, ["net", "doctor"], doctor => List(doctor).Any())).Single();

        IEnumerable<JsonElement> List(JsonElement doctor) => doctor.GetProperty("network")
            .GetProperty("relayedPeers").EnumerateArray()
            .Where(peer => peer.GetProperty("state").GetString() == state
                && peer.GetProperty("detail").GetString()!.Contains(detail));
    }

    /// <summary>Repeats a command until its answer fits. It fails while the node starts.</summary>
    private async Task<JsonElement> Await(Node node, string[] command, Func<JsonElement, bool> fits)
    {
        var answer = await Eventually.ValueAsync(
            TryRun,
            text => text.StartsWith('{') && fits(JsonElement.Parse(text)),
            text => string.Join('\n', nodes.Select(one => one.Process.LastLines()).Prepend(text)),
            TimeSpan.FromMinutes(2));
        return JsonElement.Parse(answer);

        async Task<string> TryRun()
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            try
            {
                return await Run(node, [.. command, "--json"]);
            }
            catch (FaultsException e)
            {
                return e.Message;
            }
        }
    }

    private sealed record Node(string Host, PeerId Id, string Folder, LoggedProcess Process);

    private sealed class NamespaceFactAttribute : FactAttribute
    {
        public bool NeedsNode { get; set; }

        public override string? Skip => NamespaceNetwork.Missing ?? (NeedsNode ? Interop.Missing : null);
    }
}
