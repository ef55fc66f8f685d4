using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery;
using Vivim.Transport.Overlays;

namespace Vivim.Tests.Transport.Discovery;

public sealed class OnDemandDialerTests
{
    [Fact]
    public async Task A_peer_without_a_listener_is_reached_and_its_link_is_held_beside_the_degree()
    {
        var clock = new FakeTimeProvider();
        await using var lab = new OverlayLab(clock);
        var hub = await lab.StartRelay();
        var settings = new OverlaySettings { Bootstrap = [hub.Address], Degree = 1, TraversesNat = false };
        var home = await lab.Start(settings, listens: false);
        await lab.AdvanceUntil(() => hub.Overlay.Directory.Contacts.Exists(contact => contact.Peer == home.Id));
        var seeker = await lab.Start(settings with { Serves = false }, listens: false);
        await lab.AdvanceUntil(() => seeker.Overlay.Directory.Contacts.Count > 0);

        Assert.Null(await seeker.Overlay.Dialer.Connect(home.Id, default));
        seeker.Overlay.Dialer.Update(new OperatorLinkState(new HashSet<PeerId> { home.Id }, Linked: 1, []));
        var link = seeker.Transport.FindConnection(home.Id)!;
        var end = clock.GetUtcNow() + DegreeCore.Grace + TimeSpan.FromSeconds(5);
        await lab.AdvanceUntil(() => clock.GetUtcNow() > end);
        Assert.True(link is { IsOpen: true, IsRelayed: true });

        seeker.Overlay.Dialer.Update(new OperatorLinkState(new HashSet<PeerId>(), Linked: 0, []));
        await lab.AdvanceUntil(() => !link.IsOpen);
        Assert.Contains(hub.Id, seeker.Peers);
    }

    [Theory]
    [InlineData(true, Privacy.Any, "dials only the peers that you name")]
    [InlineData(false, Privacy.TorOnly, "dials no such address")]
    public async Task A_closed_or_hidden_node_does_not_dial_what_a_lookup_names(bool listsPeers, Privacy privacy, string reason)
    {
        var clock = new FakeTimeProvider();
        await using var lab = new OverlayLab(clock);
        var hub = await lab.Start();
        var target = await lab.Start();
        await target.Connect(hub.Address);
        await lab.AdvanceUntil(() => hub.Overlay.Directory.Contacts.Count == 1);
        var transports = new TransportSettings { Preferences = TransportPreferences.Default with { Privacy = privacy } };
        var seeker = await lab.Start(new OverlaySettings { ListsPeers = listsPeers }, transports: transports);
        await hub.Connect(seeker.Address);
        await lab.AdvanceUntil(() => seeker.Overlay.Directory.Contacts.Count == 1);

        await seeker.Overlay.Dialer.ConnectNear(target.Id, default);

        Assert.Contains(reason, await seeker.Overlay.Dialer.Connect(target.Id, default));
        Assert.Equal([hub.Id], target.Peers);
    }
}
