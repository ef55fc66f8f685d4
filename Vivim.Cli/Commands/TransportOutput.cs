using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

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

    public static void ShowChecks(Terminal terminal, IEnumerable<V1.TransportCheck> checks)
    {
        var transports = checks.Select(check => new
        {
            transport = GetName(check.Transport),
            health = KebabCase.Of(check.Health.ToString()),
            check.Addresses,
            check.Detail,
        }).ToList();
        terminal.Show(new { transports }, page =>
        {
            // Lines and not a table, so that a narrow terminal does not break an address.
            foreach (var one in transports)
            {
                page.Line($"{(one.transport ?? "unknown").PadRight(10)} {one.health.PadRight(13)} {one.Detail}");
                foreach (var address in one.Addresses) page.Line($"                         {address}");
            }
        });
    }
}
