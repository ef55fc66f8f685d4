using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>How <c>vivim peers why</c> and <c>vivim net doctor</c> show their answers, as text and as JSON.</summary>
internal static class TransportOutput
{
    /// <summary>A transport's name as the settings write it, or null if the node has named none.</summary>
    public static string? GetName(V1.TransportType type) =>
        type == V1.TransportType.Unspecified ? null : type.ToString().ToLowerInvariant();

    public static void ShowChoice(Terminal terminal, V1.ExplainPeerResponse choice)
    {
        var routes = choice.Routes.Select(route => new
        {
            route.Address,
            transport = GetName(route.Transport),
            state = KebabCase.Of(route.State.ToString()),
            route.IsInUse,
            roundTripUs = route.HasRoundTripUs ? route.RoundTripUs : (ulong?)null,
            route.Reason,
        }).ToList();
        terminal.Show(new { choice.Summary, routes }, page =>
        {
            page.Line($"{choice.Summary}");
            if (routes.Count == 0) return;
            var rows = routes.Select(route => (IReadOnlyList<object?>)
            [
                route.transport ?? "none",
                route.Address,
                route.IsInUse ? $"{route.state}, in use" : route.state,
                route.roundTripUs is { } time ? $"{time / 1e3:0.0} ms" : "",
                route.Reason,
            ]);
            page.Table(["transport", "address", "state", "round trip", "reason"], rows);
        });
    }

    public static void ShowChecks(Terminal terminal, V1.CheckTransportsResponse checks)
    {
        var transports = checks.Transports.Select(check => new
        {
            transport = GetName(check.Transport),
            health = KebabCase.Of(check.Health.ToString()),
            check.Addresses,
            check.Detail,
        }).ToList();
        var network = checks.Network is { } check ? new NetworkView(check) : null;
        terminal.Show(new { transports, network }, page =>
        {
            // Lines and not a table, so that a narrow terminal does not break an address.
            foreach (var one in transports) Show(one.transport ?? "unknown", one.health, one.Detail, one.Addresses);
            if (network is null) return;
            Show("discovery", network.Discovery.State, network.Discovery.Detail, []);
            Show("nat", network.Nat.State, network.Nat.Detail, []);
            Show("relays", network.Relays.State, network.Relays.Detail, network.CircuitAddresses);
            if (network.Operators is { } operators) Show("operators", operators.State, operators.Detail, []);
            foreach (var peer in network.RelayedPeers) Show("peer", peer.State, peer.Detail, [peer.PeerId]);

            void Show(string subject, string state, string detail, IEnumerable<string> more)
            {
                page.Line($"{subject.PadRight(10)} {state.PadRight(13)} {detail}");
                foreach (var line in more) page.Line($"                         {line}");
            }
        });
    }

    private sealed record FindingView(string State, string Detail);

    private sealed record RelayedPeerView(string PeerId, string State, string Detail);

    private sealed class NetworkView(V1.NetworkCheck check)
    {
        public FindingView Discovery => Describe(check.Discovery);

        public FindingView Nat => Describe(check.Nat) with { State = KebabCase.Of(check.Reachability.ToString()) };

        public FindingView Relays => Describe(check.Relays);

        public FindingView? Operators => check.Operators is null ? null : Describe(check.Operators);

        public IReadOnlyList<string> CircuitAddresses => check.CircuitAddresses;

        public IEnumerable<RelayedPeerView> RelayedPeers =>
            check.RelayedPeers.Select(peer =>
                new RelayedPeerView(peer.PeerId, peer.IsDirect ? "direct" : "relayed", peer.Detail));

        private static FindingView Describe(V1.NetworkFinding? finding) =>
            new(finding?.IsDegraded == true ? "degraded" : "ok", finding?.Detail ?? "");
    }
}
