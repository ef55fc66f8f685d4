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

    /// <summary>Describes an issue as a new incident, with the figures of its worker or node.</summary>
    public Protocol.V1.Incident ToIncident(NetworkIssue issue) => new()
    {
        Problem = issue.Id,
        Summary = issue.Description,
        Evidence =
        {
            Metrics.Workers.Where(worker => worker.Id == issue.Worker).SelectMany(Describe),
            Metrics.Nodes.Where(node => node.Name == issue.Node || issue.Topic.Length > 0).Select(Describe),
        },
        Advice = issue.Advice,
        Draft = issue.Draft,
    };

    private static IEnumerable<string> Describe(WorkerReading worker)
    {
        if (worker.State is not { } state) return [];
        var condition = $"{state}, and {worker.Health}".ToLowerInvariant();
        return worker.Controls.Signs
            .Select(sign => $"{sign.Name} is {sign.Value:0.#}, and its limit {sign.Limit:0.#}")
            .Prepend(NetworkIssue.AppendCause($"{worker.Id} on {worker.Node} is {condition}", worker.Cause));
    }

    private static string Describe(NodeReading node) => node.Metrics is { } metrics
        ? $"node {node.Name} is at height {metrics.Height} of {metrics.NetworkHeight}; its newest block is "
            + $"{metrics.BlockAge.TotalSeconds:0} s old, {metrics.PendingTransactions} transactions wait, "
            + $"and {metrics.LinkedPeers} of {metrics.LinkedPeers + metrics.CutLinks.Count} named peers are linked"
        : $"node {node.Name} {(node.IsUp ? "is a member, but gives no metrics" : "is no reachable member")}";

    private string Summarize()
    {
        var (nodes, workers) = Metrics;
        var up = nodes.Count(node => node.IsUp);
        var running = workers.Count(worker => worker.State == WorkerState.Running);
        var linked = nodes.Sum(node => node.Metrics?.LinkedPeers);
        return $"{up} of {nodes.Count} nodes up, {running} of {workers.Count} workers running, links to peers: {linked}";
    }
}
