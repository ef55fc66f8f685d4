using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Overlays;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Transport.Workers;

/// <summary>
/// A worker that runs one part of a node's <see cref="Overlay"/>. Each node with a transport has its own.
/// </summary>
internal abstract class OverlayWorker(Overlay overlay) : ServiceWorker
{
    protected Overlay Overlay => overlay;

    public sealed override Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var finding = Select(NetworkReport.Of(overlay));
        return Task.FromResult(
            new HealthResult(finding.IsDegraded ? HealthStatus.Degraded : HealthStatus.Healthy, finding.Detail));
    }

    protected abstract Finding Select(NetworkReport report);
}

/// <summary>
/// Finds peers. Its job <c>lookup</c> looks for the peer in its argument, or else for any new peers.
/// </summary>
internal sealed class DiscoveryWorker(Overlay overlay) : OverlayWorker(overlay)
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "discovery";

    public override IReadOnlyList<Loop> Loops => [.. Overlay.ListDiscoveryLoops()];

    public override IReadOnlyList<Job> Jobs { get; } = [new("lookup", IsIdempotent: true) { Permission = AgentPermission.Alone }];

    public override Management Management => Management.Deferrable;

    /// <summary>A peer that is not found is no failure of this worker, so the task's outcome says so.</summary>
    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        if (attempt.Argument.Length == 0)
        {
            var answers = await Overlay.Finder.Refresh(cancellationToken);
            return $"{answers} answers; {Overlay.Directory.Contacts.Count} peers in the routing table";
        }

        if (!PeerId.TryParse(attempt.Argument, out var peer)) return "not looked up: a peer id is 12D3…, Qm… or bafz…";
        try
        {
            return $"connected to {peer} at {(await Overlay.Finder.Find(peer, cancellationToken)).Address}";
        }
        catch (DialException e)
        {
            return e.Failures.Count > 0 ? e.Message : $"no peer knows {peer}";
        }
    }

    protected override Finding Select(NetworkReport report) => report.Discovery;
}

/// <summary>Keeps the node's reservations, and reports on its service as a relay.</summary>
internal sealed class RelayWorker(Overlay overlay) : OverlayWorker(overlay)
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "relaymgr";

    public override IReadOnlyList<Loop> Loops => [Overlay.Reservations.Loop];

    /// <summary>An operator's restart has every relay asked again.</summary>
    public override Task Renew(string by, CancellationToken cancellationToken)
    {
        Overlay.Reservations.RenewSoon();
        return Task.CompletedTask;
    }

    protected override Finding Select(NetworkReport report) => report.Relays;
}

/// <summary>Runs AutoNAT and hole punching. Its job <c>check</c> has peers dial back now.</summary>
internal sealed class NatTraversalWorker(Overlay overlay) : OverlayWorker(overlay)
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "nattraversal";

    public override IReadOnlyList<Loop> Loops => [.. Overlay.ListNatLoops()];

    public override IReadOnlyList<Job> Jobs { get; } = [new("check", IsIdempotent: true) { Permission = AgentPermission.Alone }];

    public override Management Management => Management.Deferrable;

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        if (Overlay.CheckObstacle is null) await Overlay.Monitor.Check(cancellationToken);
        return NetworkReport.Of(Overlay).Nat.Detail;
    }

    protected override Finding Select(NetworkReport report)
    {
        if (report.Punches.Count == 0) return report.Nat;
        var direct = report.Punches.Count(punch => punch.IsDirect);
        return new Finding(
            $"{report.Nat.Detail}; {direct} of {report.Punches.Count} relayed peers are now connected directly");
    }
}
