using Vivim.Extensions;
using Vivim.Transport.Overlays;

namespace Vivim.Transport.Workers;

/// <summary>
/// Dials the wanted peers, keeps the degree, and chooses routes and the gossip mesh. Each node has its own.
/// The connections belong to the transport, so they outlast the worker.
/// </summary>
internal sealed class P2PConnectWorker(WantedPeers wanted, Overlay overlay) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "p2pconnect";

    private const int MaxNamed = 3;

    public override IReadOnlyList<Loop> Loops =>
        [wanted.Loop, .. overlay.Transport.RoutingLoops, .. overlay.ListDegreeLoops()];

    /// <summary>An operator's restart ends all pauses between dials.</summary>
    public override Task Renew(string by, CancellationToken cancellationToken)
    {
        overlay.Directory.ResetBackoffs();
        return Task.CompletedTask;
    }

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var all = wanted.All.Keys.ToList();
        var active = overlay.Transport.Connections.Where(one => one.IsActive).Select(one => one.Peer).ToHashSet();
        var missing = all.FindAll(peer => !active.Contains(peer));
        var book = overlay.Transport.Context.Book;
        var errors = missing.Take(MaxNamed).Select(peer => book.StandingOf(peer).LastError ?? $"{peer} is being dialled");
        var summary = string.Join("; ", [$"{all.Count - missing.Count} of {all.Count} wanted peers are connected", .. errors]);
        if (overlay.Keeper is { } keeper) summary += $"; the degree is {keeper.Kept} of {keeper.Degree}";
        return Task.FromResult(new HealthResult(missing.Count == 0 ? HealthStatus.Healthy : HealthStatus.Degraded, summary)
        {
            Signs = [new(Sign.MissingPeers, missing.Count, Limit: 0)],
        });
    }
}
