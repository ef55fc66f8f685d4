using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Tests.Transport.Addressing;

public sealed class DialGateTests : LoopbackTests
{
    private static readonly Subnet Neighbour = Subnet.Of(IPAddress.Loopback);

    [Fact]
    public async Task A_host_that_is_no_peer_gets_eight_dials_and_then_one_in_ten_seconds_whoever_names_it()
    {
        var gate = new DialGate(NewPeer().Transport, Time);
        var bystander = Multiaddr.Parse("/ip4/203.0.113.9/tcp/4001");

        Assert.Equal(8, await CountDials(gate, 100, i => new PeerHint(Ids.Of(i), [bystander], PublicSubnet(i))));
        Time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(1, await CountDials(gate, 100, i => new PeerHint(Ids.Of(i), [bystander], PublicSubnet(i))));
    }

    [Fact]
    public async Task A_source_whose_hints_fail_is_no_longer_followed_and_others_still_are()
    {
        var gate = new DialGate(NewPeer().Transport, Time);

        Assert.Equal(64, await CountDials(gate, 200, i => Hint(i, PublicSubnet(1))));
        Assert.Equal(1, await CountDials(gate, 1, _ => Hint(201, PublicSubnet(2))));

        static PeerHint Hint(int i, Subnet source) =>
            new(Ids.Of(i), [Multiaddr.Parse($"/ip4/203.0.113.{i}/tcp/4001")], source);
    }

    [Fact]
    public async Task A_peer_that_answers_costs_no_budget()
    {
        var node = NewPeer();
        var peer = NewPeer();
        var gate = new DialGate(node.Transport, Time);
        for (var i = 0; i < 12; i++)
        {
            var connection = await gate.Connect(new PeerHint(peer.Id, [peer.Address], Neighbour), default);
            await AssertEchoes(connection);
            await connection.Close("enough");
        }

        Assert.Empty(node.Transport.RankRoutes(peer.Id));
    }

    [Fact]
    public async Task A_name_of_this_machine_is_dialled_only_on_the_word_of_a_peer_on_it()
    {
        var peer = NewPeer();
        var gate = new DialGate(NewPeer().Transport, Time);
        var named = Multiaddr.Parse($"/dns4/localhost/tcp/{HostAddress.Parse(peer.Address)!.Port}");

        await Assert.ThrowsAsync<DialException>(
            () => gate.Connect(new PeerHint(peer.Id, [named], PublicSubnet(1)), default));
        Assert.Equal(0, peer.Transport.Totals.FailedHandshakes + peer.Transport.Connections.Count);
        Assert.Equal(peer.Address, (await gate.Connect(new PeerHint(peer.Id, [named], Neighbour), default)).Address);
    }

    private static Subnet PublicSubnet(int number) => new($"subnet {number}", AddressScope.Public);

    /// <summary>Counts the dials that the gate lets pass, without making any.</summary>
    private static async Task<int> CountDials(DialGate gate, int hints, Func<int, PeerHint> makeHint)
    {
        var dials = 0;
        foreach (var hint in Enumerable.Range(1, hints).Select(makeHint))
        {
            await Assert.ThrowsAsync<DialException>(() => gate.Pass(hint, _ => Fail(hint), default));
        }

        return dials;

        Task<Libp2pConnection> Fail(PeerHint hint)
        {
            dials++;
            throw new DialException(hint.Peer, []);
        }
    }
}
