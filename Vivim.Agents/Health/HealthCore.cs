using Vivim.Actors.Workers;

namespace Vivim.Agents.Health;

/// <summary>
/// Finds the issues in successive readings, and tells lasting ones from transient ones (docs/guides/network-health.md).
/// A deterministic core.
/// </summary>
/// <param name="gracePeriod">How long supervision and redialling get to solve a problem by themselves.</param>
/// <param name="emptyBlockInterval">The pause between the blocks of an idle chain, unless a node reports another.</param>
internal sealed class HealthCore(TimeSpan gracePeriod, TimeSpan emptyBlockInterval)
{
    /// <summary>As in the alert NodeBehind.</summary>
    private const ulong MaxBlocksBehind = 10;

    private Dictionary<(IssueKind Kind, string Subject), TimeSpan> firstSeen = [];

    /// <summary>Analyzes the next reading. An issue that one reading lacks begins its grace period anew.</summary>
    /// <param name="now">A monotonic time.</param>
    public HealthReport Analyze(ClusterMetrics metrics, TimeSpan now)
    {
        var issues = metrics.Nodes.SelectMany(FindIssues)
            .Concat(metrics.Workers.SelectMany(FindIssues))
            .OrderBy(issue => issue.Kind)
            .ToList();
        firstSeen = issues.Select(issue => (issue.Kind, issue.Subject))
            .ToDictionary(key => key, key => firstSeen.GetValueOrDefault(key, now));
        var byAge = issues.ToLookup(issue => now - firstSeen[(issue.Kind, issue.Subject)] >= gracePeriod);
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
            // Only a worker that a proposal has removed stays stopped.
            { State: WorkerState.Stopped } => null,
            { State: not WorkerState.Running } => Create(IssueKind.WorkerStuck, $"is {worker.State}".ToLowerInvariant()),
            { Health: HealthStatus.Unhealthy } => Create(IssueKind.WorkerUnhealthy, "is unhealthy"),
            { Health: HealthStatus.Degraded } => Create(IssueKind.WorkerDegraded, "is degraded"),
            _ => null,
        };

        NetworkIssue Create(IssueKind kind, string what) =>
            new(kind, AppendCause($"worker {worker.Id} {what}", worker.Cause)) { Worker = worker.Id };
    }

    private static NetworkIssue Diagnose(string node, CutLink link)
    {
        return link switch
        {
            { Ban: BanKind.Operator } => Create(IssueKind.PeerBannedByOperator, "by an operator's ban"),
            { IsWanted: false } => Create(IssueKind.PeerAbsent, "and does not dial it"),
            { Ban: BanKind.Automatic } => Create(IssueKind.PeerBanned, "by an automatic ban"),
            _ => Create(IssueKind.LinkCut, "although it dials it"),
        };

        NetworkIssue Create(IssueKind kind, string how) =>
            new(kind, AppendCause($"node {node} is cut off from peer {link.Peer} {how}", link.Cause))
            {
                Node = node,
                Peer = link.Peer,
            };
    }

    private static IEnumerable<NetworkIssue> FindIssues(WorkerReading worker)
    {
        if (Diagnose(worker) is { } issue) yield return issue;
        if (worker.TasksInDoubt > 0)
        {
            var description = $"worker {worker.Id} has tasks in doubt; see: vivim workers tasks {worker.Id}";
            yield return new NetworkIssue(IssueKind.TasksInDoubt, description) { Worker = worker.Id };
        }
    }

    private IEnumerable<NetworkIssue> FindIssues(NodeReading node)
    {
        if (node.Metrics is not { } metrics)
        {
            yield return node.IsUp
                ? Create(IssueKind.NodeSilent, "does not answer")
                : Create(IssueKind.NodeDown, "is unreachable or missing; see: vivim nodes list");
            yield break;
        }

        if (metrics.Problems.Count > 0)
        {
            yield return Create(IssueKind.NodeNotReady, $"is not ready: {string.Join("; ", metrics.Problems)}");
        }

        if (metrics.NetworkHeight > metrics.Height + MaxBlocksBehind)
        {
            yield return Create(IssueKind.NodeBehind, $"is more than {MaxBlocksBehind} blocks behind");
        }
        else if (metrics.BlockAge > 2 * (metrics.EmptyBlockInterval ?? emptyBlockInterval))
        {
            yield return Create(IssueKind.ChainStalled, $"sees the chain stalled at height {metrics.Height}");
        }

        foreach (var link in metrics.CutLinks) yield return Diagnose(node.Name, link);

        NetworkIssue Create(IssueKind kind, string what) => new(kind, $"node {node.Name} {what}") { Node = node.Name };
    }

    private static string AppendCause(string text, string cause) => cause.Length == 0 ? text : $"{text}: {cause}";
}
