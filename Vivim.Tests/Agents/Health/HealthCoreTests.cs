using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Extensions;

namespace Vivim.Tests.Agents.Health;

public sealed class HealthCoreTests
{
    private static readonly WorkerReading Healthy = new("gc-a", WorkerState.Running, HealthStatus.Healthy, "", 0);
    private static readonly WorkerReading Failed = Healthy with { State = WorkerState.Failed, Cause = "disk full" };

    private readonly HealthCore core = new(
        gracePeriod: TimeSpan.FromSeconds(15), emptyBlockInterval: TimeSpan.FromSeconds(30));

    [Fact]
    public void A_healthy_clusters_report_stays_the_same_while_the_chain_grows()
    {
        string[] expected = ["1 of 1 nodes up, 1 of 1 workers running, links to peers: 2", "no problems"];
        var node = new NodeMetrics { Height = 5, NetworkHeight = 15, LinkedPeers = 2 };

        Assert.Equal(expected, Analyze(node).ToLines());
        Assert.Equal(expected, Analyze(node with { Height = 16, BlockAge = TimeSpan.FromSeconds(60) }).ToLines());
    }

    [Fact]
    public void A_failure_is_watched_through_its_retries_until_the_grace_period_ends()
    {
        Assert.Equal("watching: worker gc-a has failed: disk full", Analyze(0, Failed).ToLines()[1]);
        Assert.Empty(Analyze(14, Failed with { State = WorkerState.Restarting, Cause = "" }).Lasting);
        Assert.Equal(
            "problem: worker gc-a has failed: disk full; see: vivim workers show gc-a", Analyze(15, Failed).ToLines()[1]);
    }

    [Fact]
    public void A_recovery_begins_the_grace_period_anew()
    {
        Analyze(0, Failed);
        Analyze(5, Healthy);

        Assert.Empty(Analyze(20, Failed).Lasting);
        Assert.Equal("gc-a", Assert.Single(Analyze(35, Failed, Failed with { Id = "gc-b" }).Lasting).Subject);
    }

    [Theory]
    [InlineData(WorkerState.Failed, HealthStatus.Healthy, 0, "restart_worker")]
    [InlineData(WorkerState.Running, HealthStatus.Unhealthy, 0, "restart_worker")]
    [InlineData(WorkerState.Running, HealthStatus.Degraded, 0, null)]
    [InlineData(WorkerState.Running, HealthStatus.Healthy, 1, null)]
    [InlineData(WorkerState.Stopping, HealthStatus.Unhealthy, 0, null)]
    [InlineData(null, HealthStatus.Unknown, 0, null)]
    public void Only_a_failed_or_unhealthy_worker_is_restarted(
        WorkerState? state, HealthStatus health, int tasksInDoubt, string? tool)
    {
        var issue = Assert.Single(Analyze(0, new WorkerReading("gc-a", state, health, "", tasksInDoubt)).Recent);

        Assert.Equal(tool, Remedy.Find(issue)?.Tool);
    }

    [Theory]
    [InlineData(true, nameof(BanKind.None), "reconnect_peer")]
    [InlineData(true, nameof(BanKind.Automatic), "lift_ban")]
    [InlineData(true, nameof(BanKind.Operator), null)]
    [InlineData(false, nameof(BanKind.None), null)]
    [InlineData(false, nameof(BanKind.Automatic), null)]
    public void Only_a_link_that_the_operator_wants_is_repaired(bool isWanted, string ban, string? tool)
    {
        var link = new CutLink("peer", isWanted, Enum.Parse<BanKind>(ban), "refused");

        var issue = Assert.Single(Analyze(new NodeMetrics { CutLinks = [link] }).Recent);

        Assert.Equal("peer@a", issue.Subject);
        Assert.Equal(tool, Remedy.Find(issue)?.Tool);
    }

    [Fact]
    public void Problems_of_nodes_and_of_the_chain_are_reported_without_a_remedy()
    {
        NodeReading[] nodes =
        [
            new("a", IsUp: true, new() { Height = 5, NetworkHeight = 16, BlockAge = TimeSpan.FromHours(1) }),
            new("b", IsUp: true, new() { Height = 16, BlockAge = TimeSpan.FromSeconds(61) }),
            new("c", IsUp: true, new() { Height = 16, Problems = ["its disk is full"] }),
            new("d", IsUp: true, Metrics: null),
            new("e", IsUp: false, Metrics: null),
        ];

        var issues = core.Analyze(new ClusterMetrics(nodes, []), TimeSpan.Zero).Recent;

        Assert.Equal(
            ["e NodeDown", "d NodeSilent", "c NodeNotReady", "b ChainStalled", "a NodeBehind"],
            issues.Select(issue => $"{issue.Subject} {issue.Kind}"));
        Assert.All(issues, issue => Assert.Null(Remedy.Find(issue)));
    }

    [Fact]
    public void A_long_report_counts_what_it_omits()
    {
        var report = Analyze(0, [.. Enumerable.Range(0, 25).Select(i => Failed with { Id = $"gc-{i}" })]);

        Assert.Equal(22, report.ToLines().Count);
        Assert.Equal("and 5 more", report.ToLines()[^1]);
    }

    private HealthReport Analyze(int second, params WorkerReading[] workers) =>
        core.Analyze(new ClusterMetrics([], workers), TimeSpan.FromSeconds(second));

    private HealthReport Analyze(NodeMetrics node) =>
        core.Analyze(new ClusterMetrics([new NodeReading("a", IsUp: true, node)], [Healthy]), TimeSpan.Zero);
}
