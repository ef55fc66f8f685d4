using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Governance;

/// <summary>Three processes on PostgreSQL. The voting, the timelock and a failover take over a minute.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class GovernanceClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>, IAsyncLifetime
{
    private const string Worker = "governance-0";
    private const ulong Budget = 7 * TokenAmount.UnitsPerViv;

    private static readonly TimeSpan Failover = TimeSpan.FromMinutes(3);

    private readonly List<NodeFiles> files = [];
    private readonly Dictionary<string, NodeProcess> nodes = [];

    private VivimClient Client => nodes.Values.Last().Client;

    private string Keys => Path.Combine(prepared.Network, "keys");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes.Values) await node.DisposeAsync();
        foreach (var own in files) own.Dispose();
    }

    [Fact]
    public async Task Killing_the_workers_node_when_proposals_are_due_gives_one_effect_each()
    {
        Need.Postgres();
        await StartCluster();
        using var key = SigningKey.ReadFrom(Path.Combine(Keys, "operator.key"));
        var recipient = new Person("recipient").KeyDid;
        await Client.Pass(prepared.Network, new() { AllocateBudget = new() { Recipient = $"{recipient}", Amount = Budget } });
        await Client.Pass(prepared.Network, new() { AddWorker = new() { WorkerId = "assistant-2" } });
        var host = (await Client.OperateWorkers(key).ListAsync()).Workers.Single(worker => worker.WorkerId == Worker).Node;

        // The first is executed, and the second is queued or on its way.
        await AwaitStage(1, V1.ProposalStage.Executed);
        await nodes[host].KillAsync();
        await nodes[host].DisposeAsync();
        nodes.Remove(host);

        await AwaitStage(2, V1.ProposalStage.Executed);
        var tasks = await Eventually.ValueAsync(
            () => Client.OperateWorkers(key).ListTasksAsync(
                Worker, V1.TaskPhase.Done, "", 10), page => page.Tasks.Count > 0, _ => "no task", Failover);
        Assert.Equal("obeyed: 3 workers of type assistant take tasks", Assert.Single(tasks.Tasks).Outcome);
        Assert.Equal(Budget, (await Client.GetBalanceAsync(recipient)).Balance);
    }

    private async Task StartCluster()
    {
        var seed = FreePort.Next();
        foreach (var name in new[] { "node1", "node2", "node3" })
        {
            var isFirst = nodes.Count == 0;
            var joining = isFirst ? "" : $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
            files.Add(new NodeFiles());
            nodes[name] = await NodeProcess.StartAsync(prepared.Node(
                files[^1], name, isFirst
                    ? seed
                    : FreePort.Next(), more: $"governance.workers.accept = assistant\n{joining}"));
        }
    }

    private Task<V1.GetProposalResponse> AwaitStage(ulong id, V1.ProposalStage stage) =>
        Eventually.ValueAsync(
            () => Client.GetProposalAsync(id), now => now.Proposal.Stage == stage, now => $"{now}", Failover);
}
