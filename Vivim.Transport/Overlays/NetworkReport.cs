using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Nat;

namespace Vivim.Transport.Overlays;

/// <summary>The state of one of a node's ways into the network.</summary>
/// <param name="Detail">The finding, with what to set, for people.</param>
/// <param name="IsDegraded">Whether it is set up and does not work.</param>
public sealed record Finding(string Detail, bool IsDegraded = false);

/// <summary>How a node finds peers, and how they reach it.</summary>
/// <param name="CircuitAddresses">The node's addresses at its relays.</param>
/// <param name="Punches">For each connected peer that has come by a relay.</param>
public sealed record NetworkReport(
    Finding Discovery,
    Reachability Reachability,
    Finding Nat,
    Finding Relays,
    IReadOnlyList<Multiaddr> CircuitAddresses,
    IReadOnlyList<PunchOutcome> Punches)
{
    /// <summary>Whether the node reaches the operators that its people need.</summary>
    public Finding Operators { get; init; } = new("");

    internal static NetworkReport Of(Overlay overlay) => new(
        DescribeDiscovery(overlay),
        overlay.Monitor.Verdict.Reachability,
        DescribeNat(overlay),
        DescribeRelays(overlay),
        [.. overlay.Transport.Addresses.Where(CircuitAddress.IsRelayed)],
        ListPunches(overlay))
    {
        Operators = DescribeOperators(overlay.Dialer.State),
    };

    private static string Count(long number, string noun) => number == 1 ? $"1 {noun}" : $"{number} {noun}s";

    private static Finding DescribeDiscovery(Overlay overlay)
    {
        var contacts = $"{Count(overlay.Directory.Contacts.Count, "peer")} in the routing table";
        if (overlay.Keeper is not { } keeper)
        {
            var dialled = overlay.Dialer.Obstacle is null ? "operators that its people need" : "peers that you name";
            return new Finding($"{contacts}; the node dials only the {dialled}, until you set peers.bootstrap");
        }

        var summary = $"{contacts}, {Count(overlay.Directory.Candidates, "candidate")}; "
            + $"dialled {keeper.Kept} of {keeper.Degree}";
        if (overlay.Transport.Connections.Any(connection => connection.IsActive)) return new Finding(summary);
        return new Finding(
            $"{summary}; no peer is connected: {keeper.LastFailure ?? "none has been found yet"}", IsDegraded: true);
    }

    private static Finding DescribeOperators(OperatorLinkState state)
    {
        const int maxNamed = 3;
        var linked = $"connected to {Count(state.Linked, "needed operator")}";
        if (state.Problems.Count == 0) return new Finding(linked);
        var problems = string.Join("; ", state.Problems.Take(maxNamed));
        return new Finding($"{linked}; no path to {Count(state.Problems.Count, "other")}: {problems}", IsDegraded: true);
    }

    private static Finding DescribeNat(Overlay overlay)
    {
        var detail = overlay.CheckObstacle is { } obstacle ? $"not checked: {obstacle}" : overlay.Monitor.Verdict.Detail;
        return ReachabilityCore.IsSymmetric(overlay.Monitor.Mappings)
            ? new Finding($"{detail}; the router is a symmetric NAT, through which no hole can be punched")
            : new Finding(detail);
    }

    private static Finding DescribeRelays(Overlay overlay)
    {
        var standings = overlay.Reservations.Standings;
        var held = standings.Count(standing => standing.IsHeld);
        var isMissing = held == 0 && overlay.Reservations.IsWanted;
        var parts = new List<string> { held > 0 ? $"reserved at {Count(held, "relay")}" : "needs no reservation" };
        if (isMissing) parts[0] = "no reservation, so nobody can dial this node through a relay";
        parts.AddRange(standings.Select(standing => standing.Failure).OfType<string>().Take(2));
        if (isMissing && standings.Count == 0)
        {
            parts.Add("no relay is connected: name one in peers.relay.use, or have a public node set peers.relay.serve");
        }

        if (overlay.Relay is { Totals: var totals, Limits: var limits })
        {
            parts.Add(
                $"serves {totals.Reservations} of {limits.MaxReservations} reservations "
                + $"and {totals.Circuits} of {limits.MaxCircuits} "
                + $"circuits, and has refused {Count(totals.Refusals, "request")}");
        }
        else
        {
            parts.Add("relays for nobody (peers.relay.serve)");
        }

        return new Finding(string.Join("; ", parts), isMissing);
    }

    private static List<PunchOutcome> ListPunches(Overlay overlay)
    {
        var outcomes = (overlay.Puncher?.Outcomes ?? []).ToDictionary(outcome => outcome.Peer);
        var punches = new List<PunchOutcome>();
        foreach (var connection in overlay.Transport.ListPreferred())
        {
            var outcome = outcomes.GetValueOrDefault(connection.Peer);
            if (outcome?.IsDirect == !connection.IsRelayed)
            {
                punches.Add(outcome);
            }
            else if (connection.IsRelayed)
            {
                var detail = overlay.TraversalObstacle is { } obstacle
                    ? $"no hole punch: {obstacle}"
                    : "no hole punch has ended yet";
                punches.Add(new PunchOutcome(connection.Peer, IsDirect: false, detail));
            }
        }

        return punches;
    }
}
