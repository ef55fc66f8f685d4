using System.Text.Json;
using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Gateway;

/// <summary>Relays, hole punching and mDNS between node processes in network namespaces.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Nodes)]
public sealed class NatNodeTests : IAsyncLifetime
{
    private readonly NatLab lab = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    [Fact]
    [SystemTest(SystemPart.Discovery)]
    public async Task Two_nodes_behind_NATs_meet_by_relay_and_then_connect_directly()
    {
        Need.Namespaces();
        var (relay, one, other) = await StartHomes("cone");

        var relayed = await AwaitRelayedPeer(one, "direct");

        Assert.Equal(other.Id.Value, relayed.GetProperty("peerId").GetString());
        Assert.StartsWith("a hole punch has opened /ip4/11.0.0.12/tcp/", relayed.GetProperty("detail").GetString());
        await lab.Await(one, ["peers", "show", $"{other.Id}"], peer => NatLab.ListTransports(peer) is ["tcp"]);
        await lab.Kill(relay);
        Assert.StartsWith(
            "connected over tcp, because a hole punch", await lab.Run(other, "peers", "why", $"{one.Id}"));
    }

    [Fact]
    public async Task Behind_symmetric_NATs_they_stay_on_the_relay()
    {
        Need.Namespaces();
        var (relay, one, other) = await StartHomes("symmetric");

        await AwaitRelayedPeer(one, "relayed", "most likely symmetric");

        var doctor = await lab.Run(other, "net", "doctor");
        Assert.Matches("nat +private +1 of 1 peers could not dial /ip4/11.0.0.12/tcp/4001", doctor);
        Assert.Matches(
            $"relays +ok +reserved at 1 relay;.*\n +/ip4/11.0.0.1/tcp/4001/p2p/{relay.Id}/p2p-circuit\n", doctor);
        var before = CountReceived(await lab.Await(one, ["peers", "show", $"{other.Id}"], _ => true));
        var peer = await lab.Await(one, ["peers", "show", $"{other.Id}"], later => CountReceived(later) > before);
        Assert.All(NatLab.ListTransports(peer), transport => Assert.Equal("relay", transport));
    }

    [Fact]
    public async Task A_node_and_js_libp2p_find_each_other_by_mDNS()
    {
        Need.Namespaces();
        Need.NodeJs();
        await lab.Up("cone");
        var node = lab.Start("router1", "discovery.mdns = true");
        using var js = StartJs("home1");

        await js.Ask("start", new { name = "js", listen = "/ip4/192.168.1.2/tcp/4001", with = new[] { "mdns" } });

        // js-libp2p dials nobody by itself, so the connection is the node's.
        await Eventually.Async(async () => $"{await js.Ask("peers", new { node = "js" })}".Contains(node.Id.Value));
        var address = $"/ip4/192.168.1.1/tcp/4001/p2p/{node.Id}";
        await Eventually.Async(async () => $"{await js.Ask("answered", new { node = "js" })}".Contains(address));
    }

    [Fact]
    public async Task Js_libp2p_leads_a_node_from_the_relay_to_a_direct_connection()
    {
        Need.Namespaces();
        Need.NodeJs();
        await lab.Up("cone");
        using var js = StartJs("public2");
        var relay = lab.Start("public1", "relay.serve = true");
        var relayAddress = $"/ip4/11.0.0.1/tcp/4001/p2p/{relay.Id}";
        var home = lab.Start("home1", $"relay.use = \"{relayAddress}\"");
        await lab.Await(
            home, ["net", "doctor"],
            doctor => doctor.GetProperty("network").GetProperty("circuitAddresses").GetArrayLength() > 0);

        string[] listen = ["/ip4/11.0.0.2/tcp/4002", $"{relayAddress}/p2p-circuit"];
        var target = Multiaddr.Parse(
            $"{await js.Ask("start", new { name = "target", listen, with = new[] { "dcutr" } })}").Peer;
        await lab.Await(home, ["peers", "connect", $"{relayAddress}/p2p-circuit/p2p/{target}"], _ => true);

        var relayed = await AwaitRelayedPeer(home, "direct");
        Assert.Equal("a hole punch has opened /ip4/11.0.0.2/tcp/4002", relayed.GetProperty("detail").GetString());
    }

    private static long CountReceived(JsonElement peer) =>
        peer.GetProperty("connections").EnumerateArray().Sum(one => one.GetProperty("bytesReceived").GetInt64());

    private async Task<(NatNode Relay, NatNode One, NatNode Other)> StartHomes(string kind)
    {
        await lab.Up(kind);
        var relay = lab.Start("public1", "relay.serve = true");
        var bootstrap = $"bootstrap = \"/ip4/11.0.0.1/tcp/4001/p2p/{relay.Id}\"";
        return (relay, lab.Start("home1", bootstrap), lab.Start("home2", bootstrap));
    }

    private PeerProcess StartJs(string host) =>
        new("ip", lab.At(host, [Interop.Node, Repository.PathOfScript("interop", "discovery.mjs")]).Skip(1));

    private async Task<JsonElement> AwaitRelayedPeer(NatNode node, string state, string detail = "")
    {
        return List(await lab.Await(node, ["net", "doctor"], doctor => List(doctor).Any())).Single();

        IEnumerable<JsonElement> List(JsonElement doctor) => doctor.GetProperty("network")
            .GetProperty("relayedPeers").EnumerateArray()
            .Where(peer => peer.GetProperty("state").GetString() == state
                && peer.GetProperty("detail").GetString()!.Contains(detail));
    }
}
