using Vivim.Ledger.State;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Gateway.Node;

/// <summary>What was acknowledged survives: the process killed, and the power cut.</summary>
[SoakTest(SoakPart.Crashes)]
public sealed class CrashTests
{
    private const string Quick = "genesis.block-interval = 250ms";
    private const int Transactions = 4_000;
    private const int Crashes = 3;

    [Fact]
    public async Task Nothing_acknowledged_is_lost_and_nothing_is_done_twice_when_the_node_is_killed_under_load()
    {
        using var files = new NodeFiles();

        await LoadAcrossCrashesAsync(files, () => NodeProcess.StartAsync(files, Quick), node => node.KillAsync());
    }

    [Fact]
    [SystemTest(SystemPart.Node)]
    public async Task Nothing_acknowledged_is_lost_when_the_power_fails_under_load()
    {
        Need.Present(PowerLoss.Missing);
        using var files = new NodeFiles();
        var disk = await PowerLoss.PrepareAsync(files);

        await LoadAcrossCrashesAsync(files, () => NodeProcess.StartAsync(disk.Start(Quick)), disk.CutAsync);
    }

    [Fact]
    public async Task Nothing_acknowledged_is_lost_when_the_power_fails_while_the_tree_is_paged()
    {
        Need.Present(PowerLoss.Missing);
        using var files = new NodeFiles();
        var disk = await PowerLoss.PrepareAsync(files);
        const string paged = $"{Quick}\nledger.tree-bytes = 65536";

        await LoadAcrossCrashesAsync(files, () => NodeProcess.StartAsync(disk.Start(paged)), disk.CutAsync, people: 400);

        using var state = new SqliteStateStore(Path.Combine(files.Data, "state.db"));
        Assert.NotNull(state.ReadPage(StateTree.RootPage));
    }

    /// <summary>The power fails as soon as the first start creates a given file. The next start must succeed.</summary>
    [Theory]
    [InlineData("keys/validator.key")]
    [InlineData("genesis")]
    [InlineData("chain.db")]
    [InlineData("journal-consensus.db")]
    [InlineData("journal-pool.db-wal")]
    public async Task A_first_start_that_the_power_cuts_short_can_be_made_again(string moment)
    {
        Need.Present(PowerLoss.Missing);
        using var files = new NodeFiles();
        var disk = await PowerLoss.PrepareAsync(files);
        await using (var first = NodeProcess.Launch(disk.Start(Quick)))
        {
            while (!File.Exists(Path.Combine(files.Data, moment))) await Task.Delay(1);
            await disk.CutAsync(first);
        }

        var promised = File.Exists(files.Genesis) ? await File.ReadAllBytesAsync(files.Genesis) : null;
        await using var second = await NodeProcess.StartAsync(disk.Start(Quick));
        var person = await second.RegisterPersonAsync();

        if (promised is not null) Assert.Equal(promised, await File.ReadAllBytesAsync(files.Genesis));
        await second.StopAsync();
    }

    private static async Task LoadAcrossCrashesAsync(
        NodeFiles files, Func<Task<NodeProcess>> start, Func<NodeProcess, Task> crash, int people = 8)
    {
        var random = new Random(5);
        var node = await start();
        try
        {
            var genesis = GenesisFile.FromJson(await File.ReadAllBytesAsync(files.Genesis));
            using var load = await FollowLoad.PrepareAsync(node, people, Transactions / people);
            var interrupted = 0;
            for (var i = 1; i <= Crashes; i++)
            {
                var enough = load.Transactions.Count * i / (Crashes + 1) - random.Next(200);
                var reached = load.ReachedAsync(enough);
                var sending = load.SendAsync(node);
                await Task.WhenAny(reached, sending);
                await crash(node);
                await sending;
                if (!load.IsAcknowledged) interrupted++;
                await node.DisposeAsync();
                node = await start();
            }

            Assert.True(interrupted > 0, "no crash came in the middle of the load");
            await load.FinishAsync(node);
            await crash(node);
            await node.DisposeAsync();
            node = await start();

            var chain = await DownloadedChain.VerifyAsync(node, genesis);
            Assert.Equal(load.Transactions.Count, load.Acknowledged.Count);
            Assert.All(load.Acknowledged, id => Assert.Equal(ReceiptCode.Ok, Assert.Single(chain.Receipts[id]).Code));
            Assert.Equal(load.Transactions.Count + people, chain.Receipts.Count);
        }
        finally
        {
            await node.DisposeAsync();
        }
    }
}
