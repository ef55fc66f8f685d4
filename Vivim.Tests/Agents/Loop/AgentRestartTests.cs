using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Agents.Loop;

/// <summary>A node in its own process is killed, and later loses its disk.</summary>
[SoakTest(SoakPart.Scenarios)]
public sealed class AgentRestartTests : IAsyncLifetime
{
    private readonly NodeFiles files = new();
    private OutsideWorld world = null!;
    private NodeProcess node = null!;
    private SigningKey key = null!;

    private AgentOperator Agents => node.Client.OperateAgents(key);

    private string Keys => Path.Combine(files.Data, "keys");

    private string Settings => $$""""
        ai.tools = "{{world.Tools}}"
        workers.backup.directory = "{{files.PathOf("backups")}}"
        genesis.block-interval = 250ms
        decision-log.anchor-interval = 500ms
        agents.janitor {
          instructions = """
            Close up for the night.
            lock {"door": "front"}
            demolish {"door": "shed"}
          """
          tools = [lock, demolish]
          level = autonomous
          interval = 1d
        }
        """";

    public async ValueTask InitializeAsync()
    {
        Need.Sandbox();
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
    public async Task An_approval_survives_a_kill_and_neither_a_kill_nor_a_restore_repeats_an_act()
    {
        world.Hold("front");
        var agent = await Agents.StartAgentAsync(new() { Name = "janitor" });
        var decisions = await Agents.AwaitDecisions("janitor", 2);
        await world.AwaitEffect("front");
        await Agents.Approve(decisions[1]);
        await Agents.AwaitAnchored();
        await RotateMasterKey();
        await new CliProcess(files).RunAsync(node, "backup create");

        await Restart(() => CopyDatabase(files.Data, files.PathOf("")));

        await Agents.Await(decisions[0].Id, DecisionState.InDoubt);
        await Agents.Await(decisions[1].Id, DecisionState.Done);
        await Agents.AwaitAnchored();
        await Agents.AssertAuditPasses();

        // Like a dump, this turns the agents back and leaves the chain.
        await Restart(() => CopyDatabase(files.PathOf(""), files.Data));

        Assert.True((await Agents.ListAgentsAsync(new())).Stop.Stopped);
        await Eventually.Async(async () => (await MetricsTests.ScrapeAsync(node))["vivim_agents_emergency_stop"] == 1);

        await Restart(Restore);

        Assert.Matches("restored from a backup", (await Agents.ListAgentsAsync(new())).Stop.Reason);
        await Agents.ResumeAgentsAsync(new());
        await Agents.Await((await Agents.Propose("janitor", "lock", "back")).Id, DecisionState.Done);
        await Agents.Await(decisions[1].Id, DecisionState.InDoubt);
        Assert.Equal(agent.Did, (await Agents.GetAgentAsync(new() { Name = "janitor" })).Did);
        Assert.Single(world.ListEffects("front"));
        Assert.Single(world.ListEffects("shed"));
    }

    private static void CopyDatabase(string from, string to)
    {
        SqliteDatabase.Delete(Path.Combine(to, "agents.db"));
        foreach (var file in Directory.GetFiles(from, "agents.db*"))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }

    private async Task RotateMasterKey()
    {
        var file = Path.Combine(Keys, "master.key");
        var next = RandomNumberGenerator.GetHexString(64);
        await File.WriteAllTextAsync(file, $"{next}\n{await File.ReadAllTextAsync(file)}");
        await new CliProcess(files).RunAsync(node, "keys reseal");
        await File.WriteAllTextAsync(file, next);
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
