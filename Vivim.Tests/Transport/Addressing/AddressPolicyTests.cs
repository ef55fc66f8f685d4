using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Tests.Transport.Addressing;

/// <summary>The policy is pure, so none of these addresses is dialled.</summary>
public sealed class AddressPolicyTests
{
    [Theory]
    [InlineData("198.51.100.7", "/ip4/203.0.113.9/tcp/4001", true)]
    [InlineData("198.51.100.7", "/ip6/2001:db8::1/tcp/443/wss", true)]
    [InlineData("198.51.100.7", "/dns4/example.org/tcp/4001", true)]
    [InlineData("198.51.100.7", "/ip4/203.0.113.9/tcp/25", false)]
    [InlineData("198.51.100.7", "/ip4/127.0.0.1/tcp/5432", false)]
    [InlineData("198.51.100.7", "/ip4/10.0.0.5/tcp/5432", false)]
    [InlineData("198.51.100.7", "/ip6/::ffff:10.0.0.5/tcp/5432", false)]
    [InlineData("198.51.100.7", "/ip6/64:ff9b::a00:5/tcp/5432", false)]
    [InlineData("198.51.100.7", "/ip6/fd12::1/tcp/4001", false)]
    [InlineData("192.168.1.9", "/ip4/10.0.0.5/tcp/4001", true)]
    [InlineData("192.168.1.9", "/ip6/::1/tcp/4001", false)]
    [InlineData("127.0.0.1", "/ip4/127.0.0.1/tcp/4001", true)]
    [InlineData("127.0.0.1", "/ip4/169.254.1.1/tcp/80", false)]
    [InlineData("127.0.0.1", "/ip4/0.0.0.0/tcp/4001", false)]
    [InlineData("127.0.0.1", "/ip4/224.0.0.1/tcp/4001", false)]
    [InlineData("127.0.0.1", "/p2p-circuit", false)]
    public void A_peer_may_name_nothing_nearer_than_itself(string source, string address, bool isAllowed) =>
        Assert.Equal(isAllowed, AddressPolicy.Allows(Subnet.Of(IPAddress.Parse(source)), Multiaddr.Parse(address)));

    [Fact]
    public void A_strangers_record_from_a_neighbour_leads_only_to_a_few_public_addresses()
    {
        var circuit = $"/ip4/203.0.113.1/tcp/4001/p2p/{Ids.Of(1)}/p2p-circuit";
        string[] named =
            ["/ip4/10.0.0.5/tcp/5432", circuit, .. Enumerable.Range(1, 9).Select(i => $"/ip4/198.51.100.{i}/tcp/4001")];

        var hint = new PeerHint(Ids.Of(2), [.. named.Select(Multiaddr.Parse)], Subnet.Of(IPAddress.Parse("10.0.0.9")));

        Assert.Equal([.. named[2..5], circuit], AddressPolicy.Select(hint, _ => true).Select(address => $"{address}"));
        Assert.Empty(AddressPolicy.Select(hint, address => address == hint.Addresses[0]));
    }

    [Fact]
    public void A_neighbour_is_dialled_at_its_own_private_address_although_it_has_a_relay()
    {
        string[] named = ["/ip4/10.0.0.9/tcp/4001", $"/ip4/203.0.113.1/tcp/4001/p2p/{Ids.Of(1)}/p2p-circuit"];
        var hint = new PeerHint(Ids.Of(2), [.. named.Select(Multiaddr.Parse)], Subnet.Of(IPAddress.Parse("10.0.0.9")));

        Assert.Equal(hint.Addresses, AddressPolicy.Select(hint with { IsFirstHand = true }, _ => true));
    }

    [Theory]
    [InlineData("/ip4/192.0.2.1/tcp/1/p2p/ID/p2p-circuit", true)]
    [InlineData("/ip4/192.0.2.1/tcp/1/p2p/ID/p2p-circuit/p2p/ID", true)]
    [InlineData("/ip4/192.0.2.1/tcp/1/p2p-circuit", false)]
    [InlineData("/p2p/ID/p2p-circuit", false)]
    [InlineData("/ip4/192.0.2.1/tcp/1/p2p/ID/p2p-circuit/p2p/ID/p2p-circuit", false)]
    public void A_circuit_leads_through_exactly_one_relay_with_an_address(string text, bool isCircuit) =>
        Assert.Equal(isCircuit, CircuitAddress.Parse(Multiaddr.Parse(text.Replace("ID", Ids.Of(1).Value))) is not null);
}
