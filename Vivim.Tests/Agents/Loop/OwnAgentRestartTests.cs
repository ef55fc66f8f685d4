using System.Net;
using System.Text;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Backups;
using Vivim.Tests.Agents.Ai.ToolServers;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Agents.Loop;

/// <summary>An agent that only the database defines, on a node that is killed, and later loses its disk.</summary>
[SoakTest(SoakPart.Scenarios)]
public sealed class OwnAgentRestartTests : IAsyncLifetime
{
    private readonly NodeFiles files = new();
    private OutsideWorld world = null!;
    private NodeProcess node = null!;
    private SigningKey key = null!;

    private AgentOperator Agents => node.Client.OperateAgents(key);

    private string Keys => Path.Combine(files.Data, "keys");

    private string Settings => $"""
        workers.backup.directory = "{files.PathOf("backups")}"
        genesis.block-interval = 250ms
        """;

    public async ValueTask InitializeAsync()
    {
        world = await OutsideWorld.StartAsync();
        node = await NodeProcess.StartAsync(files, Settings);
        key = SigningKey.ReadFrom(Path.Combine(Keys, "operator.key"));
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        await world.DisposeAsync();
        key.Dispose();
        files.Dispose();
    }

    [Fact]
    public async Task An_event_outlasts_an_outage_and_a_kill_between_its_steps_and_a_restore_keeps_the_definition()
    {
        world.Model = request => request.Results.Count == 0 ? request.ReplyToEvent() : null;
        var cli = new CliProcess(files);
        var defined = await cli.RunAsync(
            node, "agents define desk --instructions Answer. --tools create_post --wakes-on mention");
        Assert.Matches("will do nothing.*no provider has a key", $"{defined}");
        await node.Client.OperateApiKeys(key).CreateApiKeyAsync(world.ProviderKey);
        var did = Did.Parse((await Agents.StartAgentAsync(new() { Name = "desk" })).Did);
        using var adaKey = SigningKey.Generate();
        await node.Client.As(adaKey).RegisterAsync();

        world.Outage = HttpStatusCode.ServiceUnavailable;
        await node.Client.As(adaKey).PostAsync(new("anybody there?"), [did]);
        await Agents.AwaitDecisions("desk", 1);
        world.Outage = null;
        var reply = (await Agents.AwaitDecisions("desk", 2))[1];
        await Restart(() => world.Prompts.Clear());
        await Agents.Approve(reply);

        Assert.Equal(DecisionState.NoAction, (await Agents.AwaitDecisions("desk", 3))[2].State);
        var result = (await Agents.Await(reply.Id, DecisionState.Done)).Result;
        Assert.Equal([result], new ModelRequest(Assert.Single(world.Prompts)).Results);

        await cli.RunAsync(node, "backup create");
        await Restart(Restore);

        var restored = await Agents.GetAgentAsync(new() { Name = "desk" });
        Assert.Equal($"{did}", restored.Did);
        Assert.Equal(["mention"], restored.WakesOn);
        await Agents.Define("desk", "model=rules");
        await Agents.ResumeAgentsAsync(new());

        // The restored validator does not sign yet, so the chain is halted.
        await Agents.Define("late", "tools=create_post");
        var late = await Agents.StartAgentAsync(new() { Name = "late" });
        Assert.True(late.Running);
        Assert.Matches("cannot post before the chain has its name", Assert.Single(late.Warnings));
        await Agents.Decide("desk", "Anything new?");
        Assert.Equal(4, (await Agents.AwaitDecisions("desk", 4)).Count);
    }

    [Fact]
    public async Task A_restore_brings_back_a_tool_server_with_its_sealed_secret_and_its_approvals()
    {
        await using var server = await FakeToolServer.StartAsync();
        var cli = new CliProcess(files) { Environment = new Dictionary<string, string> { ["TOKEN"] = FakeToolServer.Token } };
        await cli.RunAsync(node, $"ai servers add words {server.Address} --allow-private-address --from-env TOKEN");
        await cli.RunAsync(node, "ai servers approve words look-up --effect none");
        await cli.RunAsync(node, "keys reseal");

        await cli.RunAsync(node, "backup create");
        await Restart(Restore);

        var run = await node.Client.Ai(key).RunToolAsync(new() { Tool = "words__look_up", Arguments = """{"word":"heron"}""" });
        Assert.Equal("""{"text":"found heron"}""", run.Result);
        var token = Encoding.ASCII.GetBytes(FakeToolServer.Token);
        Assert.All(
            Directory.GetFiles(files.PathOf("lost"), "ai.db*"), file => Assert.Equal(-1, File.ReadAllBytes(file).AsSpan().IndexOf(token)));
    }

    private async Task Restart(Action meanwhile)
    {
        await node.KillAsync();
        await node.DisposeAsync();
        meanwhile();
        node = await NodeProcess.StartAsync(files, Settings);
    }

    private void Restore()
    {
        Directory.Move(files.Data, files.PathOf("lost"));
        new BackupRestore(BackupCheck.Chain) { ReplaysLog = false }
            .Restore(BackupFolder.List(files.PathOf("backups"))[0].Path, files.Data);
        Directory.Move(files.PathOf("lost/keys"), Keys);
    }
}
