using System.Collections.Concurrent;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Relay;

/// <summary>What has come of asking one relay for a reservation.</summary>
/// <param name="Failure">Why the node holds none there, or null.</param>
/// <param name="DueAt">When to renew, or to ask again.</param>
internal sealed record RelayStanding(Libp2pConnection Connection, string? Failure, DateTimeOffset DueAt)
{
    public bool IsHeld => Failure is null && Connection.IsOpen;
}

/// <summary>Keeps this node's reservations, tells peers their addresses, and accepts their circuits. Thread-safe.</summary>
/// <param name="configured">The relays that the operator has named, with their ids. The node always reserves there.</param>
/// <param name="isNeeded">Whether the node should also reserve at relays that it has found.</param>
internal sealed class RelayReservations(MultiTransport transport, IReadOnlyList<Multiaddr> configured, Func<bool> isNeeded)
{
    /// <summary>With two, one relay may fail unnoticed.</summary>
    private const int WantedRelays = 2;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinRenewal = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<PeerId, RelayStanding> standings = new();
    private readonly ILookup<PeerId, Multiaddr> named = configured.ToLookup(one => one.Peer.GetValueOrDefault());
    private readonly TimeProvider clock = transport.Context.Clock;

    /// <summary>The relays that are connected, and have been asked.</summary>
    public IReadOnlyList<RelayStanding> Standings => [.. standings.Values.Where(one => one.Connection.IsOpen)];

    /// <summary>Whether the node should hold a reservation.</summary>
    public bool IsWanted => named.Count > 0 || isNeeded();

    /// <summary>Whether the node should look for another relay.</summary>
    public bool NeedsRelay => isNeeded() && CountHeld(isChosen: true) < WantedRelays;

    public Loop Loop => Loop.Every(TimeSpan.FromSeconds(1), "reservations", Maintain);

    public void Start() => transport.Handle(RelayProtocol.StopId, 2 * RelayLimits.MaxCircuitsPerPeer, AcceptCircuit);

    public bool Holds(PeerId relay) => standings.GetValueOrDefault(relay)?.IsHeld == true;

    /// <summary>Ends all pauses, and renews each reservation.</summary>
    public void RenewSoon()
    {
        foreach (var (relay, standing) in standings) standings.TryUpdate(relay, standing with { DueAt = default }, standing);
    }

    /// <summary>Asks a relay now, and tells peers the outcome.</summary>
    public async Task<RelayStanding> Reserve(Libp2pConnection relay, CancellationToken cancellation)
    {
        var standing = await Ask(relay, cancellation);
        standings[relay.Peer] = standing;
        Announce();
        return standing;
    }

    private int CountHeld(bool isChosen) => standings.Values.Count(one => one.IsHeld && one.Connection.IsChosen == isChosen);

    private async Task Maintain(CancellationToken cancellation)
    {
        foreach (var (relay, standing) in standings)
        {
            if (!standing.Connection.IsOpen || (!named.Contains(relay) && !isNeeded())) standings.TryRemove(relay, out _);
        }

        Announce();
        var now = clock.GetUtcNow();
        var due = transport.ListPreferred().Where(connection =>
            !connection.IsRelayed && connection.Introduced.IsCompleted
            && (standings.GetValueOrDefault(connection.Peer)?.DueAt ?? now) <= now).ToList();
        var kept = due.FindAll(connection => named.Contains(connection.Peer) || Holds(connection.Peer));
        // A dialled address is known to work. A relay that was only dialled back could have picked this node to become
        // its only one, so the node takes one such relay, and goes on looking.
        var found = due.Except(kept).Where(connection =>
            NeedsRelay && connection is { IsInbound: false, IsPunched: false }
            && (connection.IsChosen || CountHeld(isChosen: false) == 0)
            && connection.Speaks(RelayProtocol.HopId));
        await Task.WhenAll(kept.Concat(found.Take(1)).Select(relay => Reserve(relay, cancellation)));
    }

    private async Task<RelayStanding> Ask(Libp2pConnection relay, CancellationToken cancellation)
    {
        using var deadline = new Deadline(RelayProtocol.Timeout, clock, cancellation);
        try
        {
            await using var stream = await relay.OpenStream(RelayProtocol.HopId, deadline.Token);
            var consent = await RelayProtocol.Ask(
                stream, new V1.HopMessage { Kind = V1.HopMessage.Types.Kind.Reserve }, deadline.Token);
            // Renewing at half time tolerates a relay whose clock differs.
            var now = clock.GetUtcNow();
            var seconds = ((double)(consent.Reservation?.Expire ?? 0) - now.ToUnixTimeSeconds()) / 2;
            var renewal = Math.Clamp(seconds, MinRenewal.TotalSeconds, RelayLimits.ReservationTime.TotalSeconds / 2);
            return new RelayStanding(relay, Failure: null, now.AddSeconds(renewal));
        }
        catch (Exception e) when (e is IOException || (e is OperationCanceledException && deadline.HasPassed))
        {
            var failure = e is AttemptException ? e.Message : RelayProtocol.Fail(relay.Peer, "has not answered").Message;
            return new RelayStanding(relay, failure, clock.GetUtcNow() + RetryPause);
        }
    }

    /// <summary>
    /// The node signs only addresses that it has dialled or been configured with, and none that a relay has told it.
    /// </summary>
    private void Announce()
    {
        var addresses =
            from standing in standings.Values
            where standing.IsHeld
            let relay = standing.Connection
            orderby relay.Peer.Value
            from address in named.Contains(relay.Peer) ? named[relay.Peer] : [relay.Address]
            select new CircuitAddress(relay.Peer, address.WithoutPeer()).ToMultiaddr();
        transport.SetCircuitAddresses([.. addresses]);
    }

    /// <summary>The stream lasts as long as this handler, so the handler waits for the relayed connection's end.</summary>
    private async Task AcceptCircuit(PeerStream stream, CancellationToken ended)
    {
        var relay = (Libp2pConnection)stream.Connection;
        using var deadline = new Deadline(RelayProtocol.Timeout, clock, ended);
        var offer = await stream.ReadMessage(V1.StopMessage.Parser, RelayProtocol.MaxMessageBytes, deadline.Token);
        var isWelcome = Holds(relay.Peer) && !relay.IsRelayed && offer.Kind == V1.StopMessage.Types.Kind.Connect;
        var status = isWelcome ? V1.RelayStatus.Ok : V1.RelayStatus.PermissionDenied;
        await stream.WriteMessage(
            new V1.StopMessage { Kind = V1.StopMessage.Types.Kind.Status, Status = status }, deadline.Token);
        if (!isWelcome) return;

        var circuit = new CircuitStream(stream, offer.Limit, clock);
        var address = new CircuitAddress(relay.Peer, relay.Address).ToMultiaddr();
        await transport.Accept(new RawConnection(circuit, TransportType.Relay, address, relay.Origin));
        await circuit.Closed.WaitAsync(ended);
    }
}
