using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Messaging.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

public sealed class FaultDiagnosisTests
{
    private static readonly WorkerReading Gc = new("gc-a", WorkerState.Running, HealthStatus.Degraded, "9 MiB are left", 0)
    {
        Node = "a",
        Controls = new() { Jobs = { new V1.WorkerJob { Name = "free-space", Lowers = Sign.MissingDisk } } },
    };

    private static readonly WorkerReading Backup = Gc with
    {
        Id = "backup-a",
        Cause = "49 hours old",
        Controls = new() { Jobs = { new V1.WorkerJob { Name = "create", Lowers = Sign.BackupAge } } },
    };

    private readonly HealthCore core = new(gracePeriod: TimeSpan.Zero, emptyBlockInterval: TimeSpan.FromSeconds(30));

    [Theory]
    [InlineData(1 << 20, "delete_expired", "du -sh '/srv/it'\\''s'/*")]
    [InlineData(64 << 20, "compact_databases", "vivim workers run gc-a free-space")]
    public void A_low_disk_is_one_problem_whose_line_stays_while_it_fills_a_little(long unused, string tool, string command)
    {
        var disk = new LowDisk("/srv/it's", FreeBytes: 100 << 20, unused);

        var issue = Assert.Single(Analyze([Gc], new NodeMetrics { LowDisk = disk }));

        Assert.Equal(tool, Remedy.Find(issue)?.Tool);
        Assert.StartsWith("node a has less than 128 MiB free", issue.ToLine());
        Assert.EndsWith(command, issue.ToLine());
        Assert.Equal([issue], Analyze([Gc], new NodeMetrics { LowDisk = disk with { FreeBytes = 70 << 20 } }));
    }

    [Theory]
    [InlineData(null, WorkerState.Running, 0, "make_backup", "vivim backup create --on a")]
    [InlineData(null, WorkerState.Running, 1, null, "vivim workers tasks backup-a")]
    [InlineData(null, WorkerState.Failed, 0, "restart_worker", "vivim workers show backup-a")]
    [InlineData("read-only", WorkerState.Failed, 0, null, "vivim workers restart backup-a && vivim backup create --on a")]
    public void An_overdue_backup_is_made_only_by_an_idle_worker_with_a_usable_folder(
        string? obstacle, WorkerState state, int waiting, string? tool, string command)
    {
        var node = new NodeMetrics { Backups = new BackupState(IsOverdue: obstacle is null, obstacle) };

        var issue = Assert.Single(Analyze([Backup with { State = state, TasksWaiting = waiting }], node));

        Assert.Equal(tool, Remedy.Find(issue)?.Tool);
        Assert.EndsWith(command, issue.ToLine());
    }

    [Fact]
    public void A_lost_peer_is_one_problem_although_it_degrades_a_worker()
    {
        var node = new NodeMetrics { CutLinks = [new CutLink("peer", IsWanted: true, BanKind.None, "refused")] };
        var controls = new V1.WorkerControls { Signs = { new V1.WorkerSign { Name = Sign.MissingPeers, Value = 1 } } };

        var issue = Assert.Single(Analyze([Gc with { Id = "p2pconnect-a", Controls = controls }], node));

        Assert.EndsWith("refused; check that the peer runs at its address: vivim peers show peer", issue.ToLine());
    }

    [Fact]
    public void A_stuck_delivery_is_reported_once_and_retried_at_a_node_that_can_dial()
    {
        var stuck = new StuckDelivery("far", "no peer knows it", Peer: "", CanRetry: false);
        var isolated = new NodeMetrics { StuckDeliveries = [stuck] };

        Assert.Null(Remedy.Find(Assert.Single(Analyze([], isolated))));
        var issue =
            Assert.Single(Analyze([], isolated, new NodeMetrics { StuckDeliveries = [stuck with { CanRetry = true }] }));
        Assert.Equal(("far@b", "retry_delivery"), (issue.Subject, Remedy.Find(issue)?.Tool));
    }

    [Theory]
    [InlineData(100, false, false, "is catching up")]
    [InlineData(100, true, false, "commits no block")]
    [InlineData(100, true, true, "set vivim.state-sync.enabled")]
    [InlineData(5, false, false, "hears nothing of the later ones")]
    public void A_lagging_node_is_one_problem_with_its_cause(ulong heard, bool isStanding, bool needsSnapshot, string cause)
    {
        const string probe = "set vivim.state-sync.enabled = true";
        var lagging = new NodeMetrics
        {
            Height = 5,
            NetworkHeight = heard,
            IsStanding = isStanding,
            NeedsSnapshot = needsSnapshot,
            Problems = [probe],
            ChainProblem = probe,
        };

        var issue = Assert.Single(Analyze([], lagging, new NodeMetrics { Height = 100 }));

        Assert.Equal("node-behind/a", issue.Id);
        Assert.Contains(cause, issue.Description);
    }

    [Fact]
    public void A_problem_is_logged_once_and_so_is_its_end()
    {
        using var log = new LogLines();
        var problems = new ProblemLog(log);

        problems.Update(Analyze([Gc]));
        problems.Update(Analyze([Gc with { Cause = "8 MiB are left" }]));
        problems.Update([]);
        problems.Update([]);

        Assert.Collection(
            log.Written,
            line => Assert.EndsWith("9 MiB are left; see: vivim workers show gc-a", line),
            line => Assert.Contains("no longer finds that worker gc-a is degraded", line));
    }

    private IReadOnlyList<NetworkIssue> Analyze(WorkerReading[] workers, params NodeMetrics[] nodes)
    {
        var readings = nodes.Zip("ab", (metrics, name) => new NodeReading($"{name}", IsUp: true, metrics));
        return core.Analyze(new ClusterMetrics([.. readings], workers), TimeSpan.Zero).Lasting;
    }
}
