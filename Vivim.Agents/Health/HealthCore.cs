using Vivim.Actors.Workers;
using Vivim.Extensions;

namespace Vivim.Agents.Health;

/// <summary>
/// Finds the issues in successive readings, and tells lasting ones from transient ones
/// (docs/guides/health-agent.md). A deterministic core.
/// </summary>
/// <param name="gracePeriod">How long supervision and redialling get to solve a problem by themselves.</param>
/// <param name="emptyBlockInterval">The pause between the blocks of an idle chain, unless a node reports another.</param>
internal sealed class HealthCore(TimeSpan gracePeriod, TimeSpan emptyBlockInterval)
{
    /// <summary>Slots, since a busy chain makes ten blocks in a moment.</summary>
    internal const ulong MaxSlotsBehind = 10;

    private Dictionary<string, TimeSpan> firstSeen = [];

    /// <summary>Analyzes the next reading. An issue that one reading lacks begins its grace period anew.</summary>
    /// <param name="now">A monotonic time.</param>
    public HealthReport Analyze(ClusterMetrics metrics, TimeSpan now)
    {
        var ofNodes =
            metrics.Nodes.SelectMany(node => FindIssues(node, metrics)).Concat(FindStuckDeliveries(metrics)).ToList();
        var issues = ofNodes
            .Concat(metrics.Workers.SelectMany(
                worker => FindIssues(worker).Where(issue => !ofNodes.Exists(cause => Explains(cause, worker, issue)))))
            .Concat(metrics.Shared)
            .OrderBy(issue => issue.Kind)
            .ToList();
        firstSeen = issues.ToDictionary(issue => issue.Id, issue => firstSeen.GetValueOrDefault(issue.Id, now));
        var byAge = issues.ToLookup(issue => now - firstSeen[issue.Id] >= gracePeriod);
        return new HealthReport(metrics, Lasting: [.. byAge[true]], Recent: [.. byAge[false]]);
    }

    /// <summary>Returns what is wrong with a worker's state or health, or null.</summary>
    public static NetworkIssue? Diagnose(WorkerReading worker)
    {
        return worker switch
        {
            { State: null } => Create(IssueKind.WorkerSilent, "does not answer"),
            // Supervision never gives up, so a worker that cannot start alternates between these two states.
            { State: WorkerState.Failed or WorkerState.Restarting } => Create(IssueKind.WorkerFailed, "has failed"),
            // Only a worker that is removed or paused stays stopped.
            { State: WorkerState.Stopped } => null,
            { State: not WorkerState.Running } => Create(IssueKind.WorkerStuck, $"is {worker.State}".ToLowerInvariant()),
            { Health: HealthStatus.Unhealthy } => Create(IssueKind.WorkerUnhealthy, "is unhealthy"),
            _ when SignCore.Diagnose(worker) is { } overLimit => overLimit,
            { Health: HealthStatus.Degraded } => Create(IssueKind.WorkerDegraded, "is degraded"),
            _ => null,
        };

        NetworkIssue Create(IssueKind kind, string what) =>
            new(kind, NetworkIssue.AppendCause($"worker {worker.Id} {what}", worker.Cause))
            {
                Worker = worker.Id,
                Advice = $"see: vivim workers show {worker.Id}",
            };
    }

    /// <summary>Whether a worker's issue is only a symptom of a node's. A restart would then remove no cause.</summary>
    private static bool Explains(NetworkIssue cause, WorkerReading worker, NetworkIssue symptom)
    {
        if (cause.Sign.Length == 0 || worker.Node != cause.Node || !worker.LooksAfter(cause.Sign)) return false;
        return symptom.Kind switch
        {
            IssueKind.WorkerDegraded => true,
            IssueKind.WorkerOverLimit => symptom.Sign == cause.Sign,
            IssueKind.WorkerFailed or IssueKind.WorkerUnhealthy => cause.Kind == IssueKind.BackupBlocked,
            _ => false,
        };
    }

    private static IEnumerable<NetworkIssue> FindIssues(WorkerReading worker)
    {
        if (Diagnose(worker) is { } issue) yield return issue;
        if (worker.TasksInDoubt > 0)
        {
            yield return new NetworkIssue(IssueKind.TasksInDoubt, $"worker {worker.Id} has tasks in doubt")
            {
                Worker = worker.Id,
                Advice = $"see: vivim workers tasks {worker.Id}",
            };
        }
    }

    /// <summary>
    /// The nodes share their messages, so each operator is reported once: at a node that can retry, if any.
    /// </summary>
    private static IEnumerable<NetworkIssue> FindStuckDeliveries(ClusterMetrics cluster) => cluster.Nodes
        .SelectMany(
            node => (node.Metrics?.StuckDeliveries ?? []).Select(stuck => NodeDiagnosisCore.Diagnose(node.Name, stuck)))
        .OrderBy(issue => issue.Kind)
        .DistinctBy(issue => issue.Operator);

    private IEnumerable<NetworkIssue> FindIssues(NodeReading node, ClusterMetrics cluster)
    {
        var name = node.Name;
        if (node.Metrics is not { } metrics)
        {
            yield return node.IsUp
                ? Create(
                    name, IssueKind.NodeSilent, "does not answer", "it may be starting or catching up. Ask it: vivim status")
                : Create(name, IssueKind.NodeDown, "is unreachable or missing", "start it again, and see: vivim nodes list");
            yield break;
        }

        var lag = DiagnoseChain(name, metrics, cluster);
        if (lag is not null) yield return lag;
        if (metrics.Problems.Where(problem => lag is null || problem != metrics.ChainProblem).ToList() is [_, ..] problems)
        {
            yield return Create(name, IssueKind.NodeNotReady, $"is not ready: {string.Join("; ", problems)}", SeeLog(name));
        }

        if (metrics.LowDisk is { } disk)
        {
            yield return NodeDiagnosisCore.Diagnose(name, disk, cluster.FindKeeper(name, Sign.MissingDisk));
        }

        var backupWorker = cluster.FindKeeper(name, Sign.BackupAge);
        if (metrics.Backups is { } backups && NodeDiagnosisCore.Diagnose(name, backups, backupWorker) is { } issue)
        {
            yield return issue;
        }

        foreach (var link in metrics.CutLinks) yield return NodeDiagnosisCore.Diagnose(name, link);
    }

    /// <summary>A node that hears nothing of the others believes that it is level, so their heights count too.</summary>
    private NetworkIssue? DiagnoseChain(string node, NodeMetrics metrics, ClusterMetrics cluster)
    {
        var highest = Math.Max(metrics.NetworkHeight, cluster.Nodes.Max(other => other.Metrics?.Height) ?? 0);
        if (highest > metrics.Height + metrics.ToleratedLag)
        {
            var (cause, advice) = metrics switch
            {
                { NeedsSnapshot: true, ChainProblem: { } problem } => ($": {problem}", "see: vivim status"),
                _ when metrics.NetworkHeight <= metrics.Height =>
                    (", and hears nothing of the later ones", "check its network, and see: vivim nodes list"),
                { IsStanding: true, LowDisk: not null } =>
                    (", and commits no block while its disk is nearly full", $"free some space, and {SeeLog(node)}"),
                { IsStanding: true } => (", and commits no block", SeeLog(node)),
                _ => (", and is catching up", "if that lasts, it is too slow. For the time that is left: vivim status"),
            };
            return Create(node, IssueKind.NodeBehind, $"is more than {MaxSlotsBehind} slots behind{cause}", advice);
        }

        if (metrics.BlockAge <= 2 * (metrics.EmptyBlockInterval ?? emptyBlockInterval)) return null;
        var stalled = $"sees the chain stalled at height {metrics.Height}";
        return metrics is { LinkedPeers: 0, CutLinks.Count: > 0 }
            ? Create(node, IssueKind.ChainStalled, $"{stalled}, and has lost all its named peers", "see: vivim peers list")
            : Create(node, IssueKind.ChainStalled, stalled, "check that enough validators run: vivim status");
    }

    private static string SeeLog(string node) => $"see: vivim log tail --node-name {node} --level warning";

    private static NetworkIssue Create(string node, IssueKind kind, string what, string advice) =>
        new(kind, $"node {node} {what}") { Node = node, Advice = advice };
}
