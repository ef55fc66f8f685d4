using Vivim.Transport.Connections;

namespace Vivim.Tests.Gateway;

/// <summary>The operators' nodes dial each other over TCP.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class FourOperatorsOverLibp2pTests() : FourOperatorsTests(network: null)
{
    private protected override Task Cut(int one, int other)
    {
        nodes[one].Peers.Ban(nodes[other].Peers.Self, "a partition");
        return Eventually.Async(() => Task.FromResult(nodes[other].Peers.Show(nodes[one].Peers.Self).State != ConnectionState.Connected));
    }

    private protected override void Heal()
    {
        foreach (var node in nodes)
        {
            foreach (var peer in node.Peers.List()) node.Peers.Unban(peer.Peer);
        }
    }

    private protected override void AssertHonest() =>
        Assert.Empty(nodes.SelectMany(node => node.Peers.List()).SelectMany(peer => peer.Standing.Offences));
}
