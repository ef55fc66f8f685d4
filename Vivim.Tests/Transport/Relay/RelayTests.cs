using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Overlays;
using Vivim.Transport.Relay;

namespace Vivim.Tests.Transport.Relay;

public sealed class RelayTests : IAsyncLifetime
{
    private readonly OverlayLab lab = new(new FakeTimeProvider(DateTimeOffset.UnixEpoch));

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    [Fact]
    public async Task Two_nodes_without_listeners_talk_through_a_relay_and_stay_there_when_no_hole_opens()
    {
        var relay = await lab.StartRelay();
        var target = await StartBehind(relay);
        var caller = await lab.Start(listens: false);
        Assert.Equal([relay.Circuit], target.Transport.Addresses);

        var connection = await caller.Connect(relay.Circuit.WithPeer(target.Id));
        await lab.AdvanceUntil(() => target.Overlay.Puncher!.Totals.Failed == 3);

        var bytes = new byte[1 << 20];
        Random.Shared.NextBytes(bytes);
        Assert.Equal(bytes, await TestPeer.EchoOver(connection, bytes));
        Assert.Equal(TransportType.Relay, connection.Transport);
        Assert.InRange(relay.Overlay.Relay!.Totals.Bytes, 2 << 20, 3 << 20);
        Assert.Contains("has failed", Assert.Single(NetworkReport.Of(target.Overlay).Punches).Detail);
    }

    [Fact]
    public async Task A_failed_punch_is_soon_tried_again_and_then_less_often()
    {
        var relay = await lab.StartRelay();
        var target = await StartBehind(relay);
        var caller = await lab.Start(listens: false);
        var connection = await caller.Connect(relay.Circuit.WithPeer(target.Id));

        await Eventually.Async(async () =>
        {
            // The echo keeps the clock from running ahead of the connections.
            await TestPeer.EchoOver(connection, [1]);
            ((FakeTimeProvider)target.Transport.Context.Clock).Advance(TimeSpan.FromSeconds(2));
            return target.Overlay.Puncher!.Totals.Failed > 6;
        });

        Assert.InRange(connection.Age, TimeSpan.FromSeconds(30 + 60), TimeSpan.FromMinutes(9));
    }

    [Fact]
    public async Task A_caller_that_can_be_reached_is_dialled_back_and_the_circuit_closes()
    {
        var relay = await lab.StartRelay();
        var target = await StartBehind(relay);
        var caller = await lab.Start();

        var relayed = await caller.Connect(relay.Circuit.WithPeer(target.Id));

        await lab.AdvanceUntil(() => relayed.Closed.IsCompleted && relay.Overlay.Relay!.Totals.Circuits == 0);
        Assert.Contains("a direct connection replaces this one", await relayed.Closed);
        var direct = caller.Transport.FindConnection(target.Id)!;
        Assert.Equal([1], await TestPeer.EchoOver(direct, [1]));
        Assert.True(direct is { IsInbound: true, IsChosen: true });
        Assert.False(target.Transport.FindConnection(caller.Id)!.IsChosen);
    }

    [Fact]
    public async Task A_reservation_beyond_the_quota_names_it_and_the_relay_and_succeeds_when_a_peer_has_left()
    {
        var relay = await lab.StartRelay(new RelayLimits { MaxReservations = 1 });
        var first = await StartBehind(relay);
        var second = await lab.Start(new OverlaySettings { Relays = [relay.Address] }, listens: false);

        await second.Reserve(relay.Address);

        var finding = NetworkReport.Of(second.Overlay).Relays;
        Assert.True(finding.IsDegraded);
        Assert.Contains(
            $"the relay {relay.Id} has refused the reservation: "
            + "its quota of 1 reservations (peers.relay.max-reservations) is used up",
            finding.Detail);
        await lab.Stop(first);
        await lab.AdvanceUntil(() => relay.Overlay.Relay!.Totals.Reservations == 0);
        second.Overlay.Reservations.RenewSoon();
        await lab.AdvanceUntil(() => second.Overlay.Reservations.Holds(relay.Id));
    }

    [Fact]
    public async Task A_refused_circuit_names_the_relay_and_the_cause()
    {
        var relay = await lab.StartRelay(new RelayLimits { MaxCircuits = 1 });
        var target = await StartBehind(relay);
        await (await lab.Start(listens: false)).Connect(relay.Circuit.WithPeer(target.Id));
        var caller = await lab.Start();
        var plain = await lab.Start();

        Assert.Equal(
            $"the relay {relay.Id} has refused the circuit: its quota of 1 circuits (peers.relay.max-circuits) is used up",
            await Fail(relay.Circuit.WithPeer(target.Id)));
        Assert.EndsWith("the peer has no reservation there", await Fail(relay.Circuit.WithPeer(plain.Id)));
        Assert.Equal(
            $"the relay {plain.Id} relays for nobody (peers.relay.serve)",
            await Fail(plain.Circuit.WithPeer(target.Id)));

        async Task<string> Fail(Multiaddr address) =>
            Assert.Single((await Assert.ThrowsAsync<DialException>(() => caller.Connect(address))).Failures).Detail;
    }

    [Fact]
    public async Task A_circuit_ends_at_its_quota_of_bytes_and_the_sender_learns_why()
    {
        var relay = await lab.StartRelay(new RelayLimits { CircuitBytes = 100_000 });
        var target = await StartBehind(relay);
        var connection = await (await lab.Start(listens: false)).Connect(relay.Circuit.WithPeer(target.Id));

        await Assert.ThrowsAnyAsync<IOException>(() => TestPeer.EchoOver(connection, new byte[200_000]));

        Assert.Equal(
            $"the relay {relay.Id} has ended the circuit at its quota of 100000 bytes (peers.relay.circuit-bytes)",
            await connection.Closed);
        Assert.InRange(relay.Overlay.Relay!.Totals.Bytes, 100_000, 200_000);
    }

    [Fact]
    public async Task A_circuit_ends_at_its_quota_of_time_and_says_so()
    {
        var relay = await lab.StartRelay(new RelayLimits { CircuitTime = TimeSpan.FromSeconds(10) });
        var target = await StartBehind(relay);
        var connection = await (await lab.Start(listens: false)).Connect(relay.Circuit.WithPeer(target.Id));

        await lab.AdvanceUntil(() => connection.Closed.IsCompleted);

        Assert.Equal(
            $"the relay {relay.Id} has ended the circuit at its quota of 10 s (peers.relay.circuit-time)",
            await connection.Closed);
    }

    [Fact]
    public async Task A_flood_of_reservations_is_refused_and_ends_in_a_ban()
    {
        var relay = await lab.StartRelay();
        var flooder = await lab.Start();
        var connection = await flooder.Connect(relay.Address);
        var standings = new List<RelayStanding>();

        while (connection.IsOpen && standings.Count < 500)
        {
            standings.Add(await flooder.Overlay.Reservations.Reserve(connection, default));
        }

        Assert.Equal(64, standings.Count(standing => standing.Failure is null));
        Assert.Contains("one request a second", standings[64].Failure);
        Assert.NotNull(relay.Peer.Book.StandingOf(flooder.Id).Ban);
    }

    [Fact]
    public void One_address_gets_only_a_share_of_the_reservations_and_circuits()
    {
        var core = new RelayCore(new RelayLimits());
        var expiry = DateTimeOffset.UnixEpoch.AddHours(1);
        Assert.Equal(8, Enumerable.Range(0, 100).Count(i => core.Reserve(Ids.Of(i), "crowd", expiry) is null));
        Assert.Null(core.Reserve(Ids.Of(0), "crowd", expiry.AddHours(1)));
        Assert.Equal(16, Enumerable.Range(0, 100).Count(i => core.Open(new Circuit($"origin {i}", Ids.Of(0))) is null));
        Assert.Equal(32, Enumerable.Range(0, 100).Count(i => core.Open(new Circuit("crowd", Ids.Of(1 + (i % 7)))) is null));

        core.Expire(expiry, _ => true);

        Assert.Equal(1, core.Reservations);
    }

    private async Task<OverlayPeer> StartBehind(OverlayPeer relay)
    {
        var peer = await lab.Start(new OverlaySettings { Relays = [relay.Address] }, listens: false);
        Assert.Null((await peer.Reserve(relay.Address)).Failure);
        return peer;
    }
}
