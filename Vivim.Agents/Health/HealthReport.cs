using Vivim.Actors.Workers;

namespace Vivim.Agents.Health;

/// <summary>The outcome of one check.</summary>
/// <param name="Lasting">The issues that have outlasted the grace period.</param>
/// <param name="Recent">The others, which may pass by themselves.</param>
internal sealed record HealthReport(
    ClusterMetrics Metrics, IReadOnlyList<NetworkIssue> Lasting, IReadOnlyList<NetworkIssue> Recent)
{
    private const int MaxListed = 20;

    /// <summary>Describes the report for people. It omits heights and ages, because each change costs a write.</summary>
    public IReadOnlyList<string> ToLines()
    {
        var issues = Lasting.Select(issue => $"problem: {issue.ToLine()}")
            .Concat(Recent.Select(issue => $"watching: {issue.Description}"))
            .ToList();
        List<string> lines = [Summarize(), .. issues.Take(MaxListed).DefaultIfEmpty("no problems")];
        if (issues.Count > MaxListed) lines.Add($"and {issues.Count - MaxListed} more");
        return lines;
    }

    private string Summarize()
    {
        var (nodes, workers) = Metrics;
        var up = nodes.Count(node => node.IsUp);
        var running = workers.Count(worker => worker.State == WorkerState.Running);
        var linked = nodes.Sum(node => node.Metrics?.LinkedPeers);
        return $"{up} of {nodes.Count} nodes up, {running} of {workers.Count} workers running, links to peers: {linked}";
    }
}
