using Vivim.Client;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Clustering;

/// <content>Agents, chats and their emergency stop.</content>
public sealed partial class PartsClusterTests
{
    private AgentOperator Agents => Client.OperateAgents(cluster.Key);

    private OutsideWorld World => cluster.World;

    [Fact]
    public async Task An_act_that_ends_while_the_database_is_away_is_logged_afterwards_without_a_doubt()
    {
        await Demolish("old tower");
        var hold = World.Hold("tower");
        var decision = await Agents.Propose("wreck", "demolish", "tower");
        await World.AwaitEffect("tower");
        var rests = CountRests();

        await cluster.RunWithoutDatabase(() =>
        {
            hold.SetResult();
            return Eventually.Async(() => Task.FromResult(CountRests() > rests));
        });

        await Agents.Await(decision.Id, DecisionState.Done);
        await Demolish("wall");
        Assert.Single(World.ListEffects("tower"));
        await Agents.AwaitAnchored();
        await Agents.AssertAuditPasses();

        int CountRests() =>
            Nodes.SelectMany(node => node.Output).Count(line => line.Contains("wrecker rests", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stop_at_one_node_refuses_chats_at_all_until_another_resumes()
    {
        var person = await RegisterEverywhere();
        foreach (var node in Nodes) Assert.Matches("heron", await Chat(node, person));

        await Agents.StopAllAgentsAsync(new());
        foreach (var node in Nodes) Assert.Matches("emergency stop", await Chat(node, person));

        await Nodes[2].Client.OperateAgents(cluster.Key).ResumeAgentsAsync(new());
        foreach (var node in Nodes) Assert.Matches("heron", await Chat(node, person));
    }

    [Fact]
    public Task A_stop_holds_although_the_database_is_dead() => StopDuring(cluster.RunWithoutDatabase, door: "bridge");

    [Fact]
    public Task A_stop_holds_although_the_database_hangs() => StopDuring(cluster.RunWithFrozenDatabase, door: "gate");

    /// <returns>The answer, or why there is none.</returns>
    private static async Task<string> Chat(NodeProcess node, Person person)
    {
        try
        {
            var chat = node.Client.Chat(person.Key);
            var thread = await chat.SendAsync(new() { Thread = $"{Guid.NewGuid():n}", Text = "say heron" });
            return $"{(await chat.WatchThreadAsync(thread.Id, after: 0).LastAsync()).Message}";
        }
        catch (VivimException refusal)
        {
            return refusal.Message;
        }
    }

    private async Task StopDuring(Func<Func<Task>, Task> outage, string door)
    {
        var person = await RegisterEverywhere();
        await Demolish($"old {door}");
        World.Hold(door);
        var decision = await Agents.Propose("wreck", "demolish", door);
        await World.AwaitEffect(door);
        var host = (await Agents.GetAgentAsync(new() { Name = "wrecker" })).LastCycle.Node;
        using var elsewhere = VivimClient.Connect(Nodes[host == "node2" ? 2 : 1].Grpc, patience: TimeSpan.FromSeconds(8));

        await outage(async () =>
        {
            await elsewhere.OperateAgents(cluster.Key).StopAllAgentsAsync(new() { Reason = door })
                .AssertRefused("DATABASE_UNAVAILABLE: .*the stop holds");
            await Eventually.Async(() => Task.FromResult(World.Abandoned.Contains(door)));
        });

        await Eventually.Async(async () => (await Agents.ListAgentsAsync(new())).Stop.Reason == door);
        await AwaitWorkers();
        foreach (var node in Nodes) Assert.Matches("emergency stop", await Chat(node, person));
        await Agents.ResumeAgentsAsync(new());
        foreach (var node in Nodes) Assert.Matches("heron", await Chat(node, person));
        await Agents.Await(decision.Id, DecisionState.InDoubt);
        Assert.Single(World.ListEffects(door));
    }

    /// <summary>Lets the agent finish an act, so that no earlier test's outage or move still affects it.</summary>
    private async Task Demolish(string door)
    {
        await Agents.Start("wrecker");
        await Agents.Await((await Agents.Propose("wreck", "demolish", door)).Id, DecisionState.Done);
    }

    private async Task<Person> RegisterEverywhere()
    {
        var person = await Nodes[0].RegisterPersonAsync();
        foreach (var node in Nodes) await Eventually.Async(async () => (await node.Client.GetIdentityAsync(person.Did)).Found);
        return person;
    }
}
