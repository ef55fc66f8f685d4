using System.Diagnostics.Metrics;
using Vivim.Transport.Nat;

namespace Vivim.Transport.Overlays;

/// <summary>The figures of discovery, gossip, relays and NAT traversal at /metrics.</summary>
internal static class OverlayMetrics
{
    public static void Watch(Meter meter, Overlay overlay)
    {
        var router = overlay.Transport.Router;
        Gauge("discovery.contacts", () => overlay.Directory.Contacts.Count, "Peers in the routing table");
        Gauge(
            "discovery.degree",
            () => overlay.Keeper?.Kept ?? 0,
            "Dialled connections that count towards peers.discovery.degree");
        Gauge("discovery.linked_operators", () => overlay.Dialer.State.Linked, "Needed operators that are connected");
        Gauge("discovery.unreachable_operators", () => overlay.Dialer.State.Problems.Count, "Needed operators without a path");
        Gauge("gossip.mesh_peers", () => router.MeshPeers, "Peers in the mesh of any topic");
        Gauge(
            "relay.held_reservations",
            () => overlay.Reservations.Standings.Count(one => one.IsHeld),
            "This node's reservations");
        Gauge("relay.reservations", () => overlay.Relay?.Totals.Reservations ?? 0, "Reservations that this node serves");
        Gauge("relay.circuits", () => overlay.Relay?.Totals.Circuits ?? 0, "Circuits that this node carries");
        Gauge(
            "nat.private",
            () => overlay.Monitor.Verdict.Reachability == Reachability.Private ? 1 : 0,
            "1 if peers cannot dial the node");
        meter.CreateObservableCounter(
            "vivim.relay.carried", () => overlay.Relay?.Totals.Bytes ?? 0, "By", "Bytes relayed for others");
        meter.CreateObservableCounter(
            "vivim.relay.refusals",
            () => overlay.Relay?.Totals.Refusals ?? 0,
            description: "Refused reservations and circuits");
        meter.CreateObservableCounter(
            "vivim.gossip.messages", CountMessages, description: "Validated messages of others, by verdict");
        meter.CreateObservableCounter(
            "vivim.nat.punches", CountPunches, description: "Attempts to replace a relayed connection");

        void Gauge(string name, Func<int> read, string description) =>
            meter.CreateObservableGauge($"vivim.{name}", read, description: description);

        Measurement<long>[] CountMessages()
        {
            var totals = router.Totals;
            return
            [
                Label(totals.Accepted, "verdict", "accept"),
                Label(totals.Ignored, "verdict", "ignore"),
                Label(totals.Rejected, "verdict", "reject"),
            ];
        }

        Measurement<long>[] CountPunches()
        {
            var totals = overlay.Puncher?.Totals ?? default;
            return [Label(totals.Succeeded, "outcome", "direct"), Label(totals.Failed, "outcome", "failed")];
        }
    }

    private static Measurement<long> Label(long count, string name, string value) =>
        new(count, new KeyValuePair<string, object?>(name, value));
}
