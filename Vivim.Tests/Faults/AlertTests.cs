using System.Text.RegularExpressions;
using Vivim.Client;
using Vivim.Faults.Alerts;
using Vivim.Faults.Processes;
using Vivim.Faults.Table;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Faults;

/// <summary>
/// The alerts as a real Prometheus evaluates them.
/// <c>Vivim.Tests/scripts/faults.sh alerts</c> makes the longer outages.
/// </summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class AlertTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_dead_node_is_reported_and_listed_until_it_returns_and_can_be_forgotten()
    {
        Need.Present(Prometheus.Missing);
        Need.Postgres();
        var dead = OutageTable.All.Single(outage => outage.Fault.Number == "dead");
        var impatient = Regex.Replace(Prometheus.ShippedRules, @"for: \w+", "for: 0s", RegexOptions.None, TimeSpan.FromSeconds(10));
        var outage = dead with { Mend = run => ForgetAsync(run, dead) };

        var report = await OutageRun.RunAsync(outage, impatient, output.WriteLine, keep: null, CancellationToken.None);

        Assert.DoesNotContain("DatabaseDown", report.Others);
    }

    [Fact]
    [SystemTest(SystemPart.Cluster)]
    public Task The_rules_pass_their_cases_of_recorded_series()
    {
        Need.Present(Prometheus.Missing);
        Need.Postgres();
        return SystemProgram.RunAsync(["promtool", "test", "rules", Repository.PathOf("monitoring", "alerts.test.yml")]);
    }

    private static async Task ForgetAsync(FaultRun run, StagedOutage dead)
    {
        using var key = run.Cluster.OperatorKey();
        var cluster = run.Cluster[1].Client.Operate(key);
        Assert.Equal("MEMBER_UNKNOWN", (await Assert.ThrowsAsync<VivimException>(() => cluster.ForgetNodeAsync("node2"))).Reason);
        var said = await run.Cluster.RunCliAsync(["nodes", "forget", "node3"], run.Cancellation);
        Assert.Equal("the cluster no longer expects node3\n", said);
        await Eventually.Async(async () => (await cluster.ListNodesAsync()).Missing.Count == 0);
        await dead.Mend(run);
    }
}
