using Vivim.Tests.Transport.Gossip;
using Vivim.Transport.Overlays;

namespace Vivim.Tests.Transport.Discovery;

[SoakTest(SoakPart.Nodes)]
public sealed class DiscoverySoakTests
{
    private const int Degree = 4;

    [Fact]
    public async Task Forty_nodes_join_by_one_address_and_still_share_a_topic_after_it_and_nine_others_die()
    {
        await using var lab = new OverlayLab(TimeProvider.System);
        var nodes = new List<Subscriber> { new(await lab.Start()) };
        var settings = new OverlaySettings { Bootstrap = [nodes[0].Peer.Address], Degree = Degree };
        while (nodes.Count < 40) nodes.Add(new Subscriber(await lab.Start(settings)));
        await Settle(nodes[1..]);

        foreach (var victim in nodes[..10]) await lab.Stop(victim.Peer);
        var survivors = nodes[10..];
        await Settle(survivors);
        foreach (var author in survivors) Assert.NotEqual(0, await author.Publish("alive"));

        await lab.AdvanceUntil(() => survivors.TrueForAll(node => node.Heard.Count >= survivors.Count - 1));
        Assert.All(survivors, node => Assert.Equal(
            survivors.Where(other => other != node).Select(other => $"{other.Peer.Id} alive").Order(),
            node.Heard.Order()));
        var books = survivors.Select(node => node.Peer.Peer.Book);
        Assert.DoesNotContain(books.SelectMany(book => book.Peers.Select(book.StandingOf)), one => one.Ban is not null);
    }

    /// <summary>Waits until each node has its degree, and the lookups' connections are mostly closed.</summary>
    private static Task<string?> Settle(List<Subscriber> nodes) => Eventually.ValueAsync(
        () =>
        {
            var kept = nodes.Min(node => node.Peer.Overlay.Keeper!.Kept);
            var peers = nodes.Average(node => node.Peer.Peers.Count);
            var isSettled = kept == Degree && peers <= 3 * Degree && nodes.TrueForAll(node => node.MeshSize > 0);
            return Task.FromResult(isSettled ? null : $"the least degree is {kept}, with {peers} peers on average");
        },
        state => state is null,
        state => state!,
        TimeSpan.FromMinutes(5));
}
