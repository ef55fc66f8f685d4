using System.Net;
using System.Text.Json.Nodes;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Governance;

/// <summary>A node's process, driven by the command line.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class GovernanceNodeTests : IDisposable
{
    private const string Quick = "genesis { block-interval = 250ms, voting-time = 6s, timelock = 1s }";
    private const string AsValidator = "--key @data/keys/validator.key";

    private readonly NodeFiles files = new();
    private readonly CliProcess cli;

    public GovernanceNodeTests() => cli = new CliProcess(files);

    public void Dispose() => files.Dispose();

    [Fact]
    [SystemTest(SystemPart.Node)]
    public async Task A_person_gets_tokens_proves_them_and_votes_for_a_validator()
    {
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        await cli.RunAsync(node, "key new ann");
        await cli.RunAsync(node, $"wallet send ann 12.5 {AsValidator}");
        var ann = (string?)(await cli.RunAsync(node, "id register --key ann"))["did"];
        await cli.RunAsync(node, "gov propose parameter block-interval-ms 2s --title Slower --key ann");
        await AssertRefused(node, "gov vote 1 yes --key ann", "NOT_AN_ELECTOR");
        await cli.RunAsync(node, $"gov appoint ann {AsValidator}");
        await cli.RunAsync(node, "gov vote 1 yes --key ann");
        await AssertRefused(node, "gov execute 1 --key ann", "TOO_EARLY");
        await AssertRefused(node, "wallet send ann 2.6 --key ann", $"{ann} has 2.5 VIV");

        await cli.RunAsync(node, "proof balance ann -o @proof");
        var proof = await cli.RunAsync(null, "proof verify @proof --genesis @data/genesis");
        Assert.Equal("2500000", (string?)proof["claims"]?[0]?["balance"]);

        using var http = new HttpClient { BaseAddress = node.Http };
        var proposal = (await http.GetFromJsonAsync<JsonNode>("/v1/proposals/1"))!["proposal"]!;
        Assert.Equal(("1", "250"), ($"{proposal["yes"]}", $"{proposal["oldValue"]}"));
        Assert.Equal("2000", $"{proposal["content"]!["parameterChange"]!["value"]}");
        using var unknown = await http.GetAsync("/v1/proposals/2");
        Assert.Equal(HttpStatusCode.NotFound, unknown.StatusCode);
        using var direct = await http.PostAsJsonAsync(
            "/v1/governance/parameters", new { name = "quotaActions", value = 500 });
        Assert.Contains("ONLY_BY_PROPOSAL", await direct.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_obeys_only_the_orders_that_its_operator_accepts_and_each_only_once()
    {
        await using (var node = await NodeProcess.StartAsync(files, $"{Quick}, governance.workers.accept = assistant"))
        {
            foreach (var order in new[] { "add-worker assistant-2", "add-worker pool-9", "stop-agents" })
            {
                await Pass(node, order);
            }

            Assert.Equal("obeyed: 3 workers of type assistant take tasks", await ReadOutcome(node, 1));
            Assert.Equal("declined: pool is not in governance.workers.accept", await ReadOutcome(node, 2));
            Assert.Equal("declined: the setting governance.agents.stop is false", await ReadOutcome(node, 3));
            await node.StopAsync();
        }

        await using var restarted = await NodeProcess.StartAsync(files, "governance.agents.stop = true");
        Assert.StartsWith("declined", await ReadOutcome(restarted, 3), StringComparison.Ordinal);
        await Pass(restarted, "stop-agents");
        Assert.StartsWith("obeyed", await ReadOutcome(restarted, 4), StringComparison.Ordinal);
        Assert.Equal("proposal 4", (string?)(await cli.RunAsync(restarted, "agents list"))["stop"]?["by"]);
    }

    [Fact]
    public async Task A_node_without_the_planned_rules_warns_then_ends_and_goes_on_after_its_upgrade()
    {
        const string Idle = "genesis.empty-block-interval = 250ms";
        ulong height;
        await using (var upgraded = await NodeProcess.StartAsync(files, $"{Quick}, {Idle}, testing.trial-rules = true"))
        {
            await Pass(upgraded, "upgrade 6");
            await Eventually.Async(async () => (await upgraded.Client.GetGovernanceAsync()).Upgrade?.Signals.Count == 1);
            height = (await upgraded.Client.GetGovernanceAsync()).Upgrade.Height;
            Assert.Empty((await upgraded.Client.GetStatusAsync()).Warnings);
            await upgraded.StopAsync();
        }

        await using (var old = NodeProcess.Launch(new NodeStart(files)))
        {
            var exit = await old.ExitAsync();
            var log = string.Join('\n', old.Output) + exit.Error;
            Assert.Contains("proposal 1 plans rules-version 6 from height", log, StringComparison.Ordinal);

            // The plan is a slot, so the height that was shown for it is the earliest.
            Assert.Contains(
                Enumerable.Range((int)height, 20),
                reached => exit.Error.Contains($"height {reached} needs rules-version 6, this program knows 5", StringComparison.Ordinal));
        }

        await using var node = await NodeProcess.StartAsync(files, "testing.trial-rules = true");
        await node.RegisterPersonAsync();
        Assert.Equal(6U, (await node.Client.GetGovernanceAsync()).RulesVersion);
    }

    [Fact]
    public async Task Settings_and_removals_outlast_a_restart_until_an_order_or_the_operator_undoes_them()
    {
        const string Accept =
            "governance.workers.accept = \"assistant, repucalc, identityver, graphsync, slashing, governance, pool\"";
        (string Order, string Outcome)[] orders =
        [
            ("add-worker assistant-1 --set priority=9 --set timeout=90s", "obeyed: 2 workers"),
            ("remove-worker repucalc-0", "obeyed: removed repucalc-"),
            ("remove-worker identityver-0", "obeyed: removed identityver-0"),
            ("remove-worker graphsync-0", "obeyed: removed graphsync-"),
            ("remove-worker slashing-0", "declined: a node needs slashing"),
            ("add-worker governance-0 --set priority=7", "obeyed: added governance-0"),
            ("add-worker pool-0 --set timeout=40s", "obeyed: added pool-0, pool-1"),
            ("add-worker identityver-1", "declined: identityver does not scale"),
        ];
        await using (var node = await NodeProcess.StartAsync(files, $"{Quick}, {Accept}"))
        {
            await AssertRefused(node, $"gov propose add-worker memory-1 --set colour=1 {AsValidator}", "are priority, ");
            foreach (var (i, (order, outcome)) in orders.Index())
            {
                await Pass(node, order);
                Assert.StartsWith(outcome, await ReadOutcome(node, (ulong)i + 1), StringComparison.Ordinal);
            }
        }

        await using var restarted = await NodeProcess.StartAsync(files, Accept);
        using var key = SigningKey.ReadFrom(Path.Combine(cli.NodeKeys, "operator.key"));
        var workers = restarted.Client.OperateWorkers(key);
        await Eventually.Async(async () => (await workers.ShowAsync("assistant-1")).Config.Priority == 9);
        await Eventually.Async(async () => (await workers.ShowAsync("governance-0")).Config.Priority == 7);
        await AwaitStopped(3);
        await restarted.RegisterPersonAsync();

        await cli.RunAsync(restarted, "workers restart identityver-0 --reset");
        await Pass(restarted, "add-worker repucalc-0 --set max-cpu-percent=20");
        await AwaitStopped(1);

        Task AwaitStopped(int count) => Eventually.Async(async () =>
            (await workers.ListAsync()).Workers.Count(worker => worker.State == V1.WorkerState.Stopped) == count);
    }

    private async Task Pass(NodeProcess node, string action)
    {
        var proposal = await cli.RunAsync(node, $"gov propose {action} {AsValidator}");
        await cli.RunAsync(node, $"gov vote {proposal["id"]} yes {AsValidator}");
    }

    private async Task<string?> ReadOutcome(NodeProcess node, ulong id)
    {
        await Eventually.Async(
            async () => (await node.Client.GetProposalAsync(id)).Proposal.Stage == V1.ProposalStage.Executed);
        return await Eventually.ValueAsync(
            async () => (string?)(await cli.RunAsync(node, "workers tasks governance-0 --phase done"))["tasks"]!.AsArray()
                .FirstOrDefault(task => (string?)task!["id"] == $"proposal-{id}")?["outcome"],
            outcome => outcome is not null,
            _ => $"the order of proposal {id} is not done");
    }

    private async Task AssertRefused(NodeProcess node, string command, string expected)
    {
        var failure = await Assert.ThrowsAsync<FaultsException>(() => cli.RunAsync(node, command));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }
}
