using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Nat;
using Vivim.Transport.Overlays;
using static Vivim.Transport.V1.AutoNatMessage.Types;

namespace Vivim.Tests.Transport.Nat;

public sealed class AutoNatTests
{
    private static readonly Multiaddr Own = Multiaddr.Parse("/ip4/192.0.2.1/tcp/4001");
    private static readonly DialBack Reached = new(Status.Ok, Own, "");
    private static readonly DialBack Failed = new(Status.DialError, null, "");
    private static readonly DialBack Refused = new(Status.DialRefused, null, "busy");

    [Fact]
    public async Task A_node_that_peers_can_dial_is_public_and_reserves_at_no_relay()
    {
        await using var lab = new OverlayLab(new FakeTimeProvider());
        var relay = await lab.StartRelay();
        var node = await lab.Start(new OverlaySettings { Bootstrap = [relay.Address] });

        await lab.AdvanceUntil(() => node.Overlay.Monitor.Verdict.Reachability == Reachability.Public);

        Assert.Equal([node.Address.WithoutPeer()], node.Overlay.Monitor.Verdict.Addresses);
        Assert.False(node.Overlay.Reservations.IsWanted);
    }

    [Fact]
    public async Task A_peer_dials_back_only_the_askers_own_address_and_only_a_few_times()
    {
        await using var lab = new OverlayLab(new FakeTimeProvider());
        var server = await lab.Start();
        var asker = await lab.Start();
        using var bystander = Tcp.Listen(System.Net.IPEndPoint.Parse("127.0.0.2:0"));
        var connection = await asker.Connect(server.Address);
        var client = new AutoNat(asker.Transport);

        var refusal = await client.Ask(connection, [.. Tcp.AddressesOf(bystander)], default);
        var answers = new List<DialBack>();
        for (var i = 0; i < 8; i++) answers.Add(await client.Ask(connection, [asker.Address.WithoutPeer()], default));

        Assert.Equal(Status.DialRefused, refusal.Status);
        Assert.False(bystander.Poll(0, System.Net.Sockets.SelectMode.SelectRead));
        Assert.Equal(6, answers.Count(answer => answer.Status == Status.Ok));
    }

    [Theory]
    [InlineData(Privacy.PreferTor)]
    [InlineData(Privacy.TorOnly)]
    public async Task A_node_that_hides_neither_dials_back_nor_punches(Privacy privacy)
    {
        var settings = new TransportSettings { Preferences = TransportPreferences.Default with { Privacy = privacy } };
        await using var peer = new TestPeer(settings, TestPeer.Patient, new FakeTimeProvider());
        using var overlay = new Overlay(
            peer.Transport, peer.Key, new OverlaySettings { Bootstrap = [Own.WithPeer(Ids.Of(1))] });

        overlay.Serve();

        Assert.NotNull(overlay.CheckObstacle);
        Assert.DoesNotContain(AutoNat.ProtocolId, peer.Transport.Context.Handlers.Keys);
        Assert.DoesNotContain(HolePuncher.ProtocolId, peer.Transport.Context.Handlers.Keys);
    }

    [Fact]
    public void Only_a_majority_makes_an_address_public()
    {
        var lie = Reached with { Reached = Multiaddr.Parse("/ip4/203.0.113.9/tcp/4001") };

        Assert.Equal([Own], ReachabilityCore.Decide([Reached, lie, Reached], Own).Addresses);
        Assert.Equal(Reachability.Public, ReachabilityCore.Decide([Reached, Refused, Refused], Own).Reachability);
        Assert.Equal(Reachability.Private, ReachabilityCore.Decide([lie, Failed], Own).Reachability);
        Assert.Equal(Reachability.Unknown, ReachabilityCore.Decide([Refused], Own).Reachability);
    }

    [Theory]
    [InlineData("/ip4/192.0.2.1/tcp/4001", false)]
    [InlineData("/ip6/2001:db8::1/tcp/5000", false)]
    [InlineData("/ip4/192.0.2.1/tcp/5000", true)]
    public void A_NAT_is_symmetric_if_peers_see_one_port_as_two(string other, bool isSymmetric) =>
        Assert.Equal(isSymmetric, ReachabilityCore.IsSymmetric([Own, Multiaddr.Parse(other)]));
}
