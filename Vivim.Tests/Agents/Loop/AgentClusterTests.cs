using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Agents.Loop;

/// <summary>Three processes on PostgreSQL. Two starts and a failover take over a minute.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class AgentClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>, IAsyncLifetime
{
    private const string Definitions = """
        agents.defaults { level = fully-autonomous, model = rules }
        agents.wrecker { tools = [demolish], capabilities = [wreck], weight = 2 }
        agents.deputy { tools = [demolish], capabilities = [wreck] }
        agents.ticker { tools = [lock], model = auto, interval = 500ms, instructions = "Keep locking." }
        decision-log.anchor-interval = 1s
        """;

    private readonly Dictionary<string, NodeFiles> files = new()
    {
        ["node1"] = new(),
        ["node2"] = new(),
        ["node3"] = new(),
    };
    private readonly Dictionary<string, NodeProcess> nodes = [];
    private OutsideWorld world = null!;
    private SigningKey key = null!;

    private AgentOperator Agents => nodes.Values.Last().Client.OperateAgents(key);

    public async ValueTask InitializeAsync()
    {
        Need.Postgres();
        world = await OutsideWorld.StartAsync();
        key = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var name in nodes.Keys.ToList()) await Kill(name);
        foreach (var own in files.Values) own.Dispose();
        await world.DisposeAsync();
        key.Dispose();
    }

    [Fact]
    public async Task A_kill_during_a_call_repeats_nothing_and_a_stop_outlasts_a_restart()
    {
        await StartCluster();
        await KillDuringCall();
        await StopAndRestart();

        await Agents.StopAllAgentsAsync(new());
        await Agents.AwaitAnchored();
        await Agents.AssertAuditPasses();
        Assert.Single(world.ListEffects("tower"));
        Assert.Single(world.ListEffects("wall"));
        Assert.Single((await Agents.ListDecisionsAsync(new() { Agent = "wrecker", Open = true })).Decisions);
    }

    private async Task KillDuringCall()
    {
        await Agents.Start("wrecker", "deputy");
        var before = await AwaitHost(other: "");
        world.Hold("tower");
        var interrupted = await Agents.Propose("wreck", "demolish", "tower");
        await world.AwaitEffect("tower");
        var leased = await Agents.AssignTaskAsync(
            new() { Capability = "wreck", Input = OutsideWorld.Call("demolish", "wall"), TimeoutMs = 15_000 });
        Assert.Equal("wrecker", leased.Agent);

        await Kill(before.LastCycle.Node);

        await Agents.Await(interrupted.Id, DecisionState.InDoubt, TimeSpan.FromMinutes(3));
        Assert.Equal(before.Did, (await AwaitHost(other: before.LastCycle.Node)).Did);
        await Agents.Await((await Agents.AwaitDecided(leased)).Decisions.Single(), DecisionState.Done);

        // Concurrent writes from two nodes, of which some are refused.
        await Task.WhenAll(
            from node in nodes.Values
            from i in Enumerable.Range(0, 10)
            let agents = node.Client.OperateAgents(key)
            select i % 2 == 0
                ? agents.RateDecisionAsync(new() { Id = interrupted.Id })
                : agents.Approve(interrupted).AssertRefused("doubt"));
    }

    private async Task StopAndRestart()
    {
        for (var i = 0; i < 1_000; i++) world.Script.Enqueue("""lock {"door":"tick","decision_confidence":1}""");
        await nodes.Values.First().Client.OperateApiKeys(key).CreateApiKeyAsync(world.ProviderKey);
        await Agents.Start("ticker");
        await world.AwaitEffect("tick");

        await Agents.StopAllAgentsAsync(new() { Reason = "drill" });
        var calls = CountCalls();
        foreach (var name in nodes.Keys.ToList()) await Kill(name);
        await StartCluster();

        Assert.Equal("drill", (await Agents.ListAgentsAsync(new())).Stop.Reason);
        Assert.Equal(calls, CountCalls());

        // The stop may have cancelled a call, which would block the recurring task.
        foreach (var open in (await Agents.ListDecisionsAsync(new() { Agent = "ticker", Open = true })).Decisions)
        {
            await Agents.DenyDecisionAsync(new() { Id = open.Id });
        }

        await Agents.ResumeAgentsAsync(new());
        await Eventually.Async(() => Task.FromResult(CountCalls() > calls));

        int CountCalls() => world.Prompts.Count + world.ListEffects("tick").Count;
    }

    private Task<Agent> AwaitHost(string other) => Eventually.ValueAsync(
        () => Agents.GetAgentAsync(new() { Name = "wrecker" }), now => now.LastCycle is { } cycle && cycle.Node != other, now => $"{now}");

    private async Task StartCluster()
    {
        var seed = FreePort.Next();
        foreach (var (name, own) in files)
        {
            var isFirst = nodes.Count == 0;
            var joining = isFirst ? "" : $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
            var settings = $"{Definitions}\nai.tools = \"{world.Tools}\"\n{joining}";
            nodes[name] = await NodeProcess.StartAsync(
                prepared.Node(own, name, isFirst ? seed : FreePort.Next(), more: settings));
        }
    }

    private async Task Kill(string name)
    {
        await nodes[name].KillAsync();
        await nodes[name].DisposeAsync();
        nodes.Remove(name);
    }
}
