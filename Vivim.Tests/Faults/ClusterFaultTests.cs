using Vivim.Faults.Table;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Faults;

/// <summary>
/// Runs some faults of Vivim.Tests/scripts/faults.sh on four real nodes.
/// No acknowledged transaction may be lost, doubled or contradicted.
/// </summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterFaultTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    [Theory]
    [InlineData("1a")]
    [InlineData("9")]
    [InlineData("10")]
    [InlineData("20")]
    public async Task A_cluster_survives(string number)
    {
        Need.Postgres();
        using var limit = new CancellationTokenSource(Limit);

        var report = await new FaultRunner(new Load(People: 50, PerSecond: 30), output.WriteLine, keep: null).RunAsync(
            FaultTable.All.Single(fault => fault.Number == number), limit.Token);

        Assert.False(report.Failed, $"{report.Name}: {string.Join("; ", report.Notes)}");
        Assert.Equal((0, 0, 0), (report.Lost, report.Duplicated, report.Conflicting));
        Assert.True(report.Acknowledged > 100, $"only {report.Acknowledged} transactions were acknowledged");
    }
}
