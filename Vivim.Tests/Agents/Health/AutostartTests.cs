using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

/// <summary>A lone node with the shipped values of <c>autostart</c>, which other tests' nodes turn off.</summary>
[SystemTest(SystemPart.Ai)]
public sealed class AutostartTests : IDisposable
{
    private const string Health = "network-health";
    private const string Moderation = "moderation";

    private static readonly (string Key, string Value) Public = ("public-url", "https://vivim.example");

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task The_health_agent_runs_without_a_trace_until_a_setting_or_a_lasting_stop_ends_that()
    {
        await using (var node = await Start())
        {
            await Eventually.Async(async () => (await Show(node, Health)).LastCycle is not null);
            Assert.Equal([Health], await ListRunning(node));
            Assert.Empty((await node.Agents.ReadDecisionLogAsync(new())).Entries);
            Assert.Empty((await Show(node, Health)).Did);
        }

        await using (var node = await Start(($"agents.{Health}.autostart", "off")))
        {
            Assert.Empty(await ListRunning(node));
        }

        await using (var node = await Start(Public))
        {
            Assert.Equal([Moderation, Health], await ListRunning(node));
            var restrained = await Show(node, Moderation);
            Assert.Equal(AutonomyLevel.Advisory, restrained.Level);
            Assert.Contains("only proposes", Assert.Single(restrained.Warnings));
            var store = node.Gateway.Node.Offers.Require<AgentRuntime>().Store;
            await store.Write(RestoredAgents.Stop);
            Assert.False((await node.Agents.ListAgentsAsync(new())).Stop.Stopped);

            var off = await node.Agents.DefineAgentAsync(new() { Name = Moderation, Settings = { ["autostart"] = "off" } });
            Assert.Equal(AutonomyLevel.Advisory, off.Level);
            await Eventually.Async(async () => !(await Show(node, Moderation)).Running);
            Assert.Equal(AutonomyLevel.Autonomous, (await node.Agents.StartAgentAsync(new() { Name = Moderation })).Level);
            await node.Agents.StopAgentAsync(new() { Name = Health });
        }

        await using (var node = await Start())
        {
            Assert.Equal([Moderation], await ListRunning(node));
            await node.Agents.AssertAuditPasses();
        }
    }

    private static Task<Agent> Show(CommunityNode node, string name) => node.Agents.GetAgentAsync(new() { Name = name });

    private static async Task<List<string>> ListRunning(CommunityNode node) =>
        [.. (await node.Agents.ListAgentsAsync(new())).Agents.Where(agent => agent.Running).Select(agent => agent.Name).Order()];

    private Task<CommunityNode> Start(params (string Key, string Value)[] settings)
    {
        (string Key, string)[] shipped = [($"agents.{Health}.autostart", "on"), ($"agents.{Moderation}.autostart", "public")];
        return CommunityNode.StartAsync(folder, [.. settings.UnionBy(shipped, setting => setting.Key)]);
    }
}
