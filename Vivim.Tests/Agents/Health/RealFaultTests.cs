using System.Runtime.Versioning;
using System.Text.Json;
using Vivim.Benchmarks.Drills;
using Vivim.Extensions;
using Vivim.Faults.Processes;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Agents.Health;

/// <summary>An autonomous agent on a real node.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class RealFaultTests : IDisposable
{
    private const string Name = "network-health";

    private static readonly AgentContext Agent = new(Name, _ => throw new NotSupportedException("it signs nothing"));

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    [SystemTest(SystemPart.Ai)]
    public async Task An_hour_of_healthy_load_on_a_default_node_causes_no_task()
    {
        await using var node = await CommunityNode.StartAsync(folder);
        var people = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => node.RegisterAsync()));
        using var log = new LogLines();
        var time = new FakeTimeProvider();
        var behavior = TestHealth.CreateBehavior(node.Gateway.Node.Offers, TimeSpan.FromSeconds(15), log, time);
        await Eventually.ValueAsync(
            () => behavior.Observe(Agent, "", default), seen => seen.Report.Contains("no problems"), seen => seen.Report[1]);
        var firstHeight = node.Chain.State.Height;

        for (var round = 0; round < 12; round++)
        {
            var load = Task.WhenAll(people.Select(person => CommunityNode.PostAsync(person, $"round {round}")));
            for (var cycle = 0; cycle < 60; cycle++)
            {
                time.Advance(TimeSpan.FromSeconds(5));
                Assert.Empty((await behavior.Observe(Agent, "", default)).Tasks);
            }

            await load;
        }

        Assert.Equal(time.Start.AddHours(1), time.GetUtcNow());
        Assert.True(node.Chain.State.Height >= firstHeight + 12);
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    [SystemTest(SystemPart.Ai)]
    public async Task A_blocked_backup_is_only_reported_and_the_overdue_one_is_made_once_the_folder_is_usable()
    {
        Need.Linux();
        var backups = folder.PathOf("backups");
        await using var node = await StartAsync(("workers.backup.directory", backups));
        var workers = node.Client.OperateWorkers(node.Gateway.OperatorKey);
        await Eventually.Async(async () =>
            (await workers.SubmitTaskAsync("backup-local", "first", "create")).Task.Phase == TaskPhase.Done);

        await node.StartAgentAsync(Name);
        var mode = File.GetUnixFileMode(backups);
        File.SetUnixFileMode(backups, mode | UnixFileMode.OtherWrite);
        OldBackups.Backdate(backups);
        var before = BackupFolder.List(backups).Count;
        Assert.Matches(
            "can make no backup: others can write.*vivim backup create --on local$", await AwaitProblemAsync(node));
        Assert.Empty((await node.Agents.ListDecisionsAsync(new())).Decisions);

        File.SetUnixFileMode(backups, mode);
        var made = await node.AwaitDecisionAsync("backup-overdue/local", DecisionState.Done);
        Assert.Equal(("make_backup", "verified", null), (made.Call.Tool, made.Note, made.Approval));
        Assert.Equal(before + 1, BackupFolder.List(backups).Count);
    }

    [Fact]
    public async Task A_nearly_full_disk_is_compacted_alone_and_deleting_needs_an_approval()
    {
        Need.Root();
        var data = Directory.CreateDirectory(folder.PathOf("data")).FullName;
        await SystemProgram.RunAsync(["mount", "-t", "tmpfs", "-o", "size=2124m,mode=700", "vivim-tests", data]);
        try
        {
            await using var node = await StartAsync();
            using (var chain = SqliteDatabase.OpenWriter(Path.Combine(data, "chain.db")))
            {
                chain.Execute("CREATE TABLE waste AS SELECT zeroblob(80000000); DROP TABLE waste");
            }

            await node.StartAgentAsync(Name);
            var compacted = await node.AwaitDecisionAsync("disk-reclaimable/local", DecisionState.Done);
            Assert.Equal(("compact_databases", "verified", null), (compacted.Call.Tool, compacted.Note, compacted.Approval));

            await SystemProgram.RunAsync(["mount", "-o", "remount,size=500m", data]);
            var deletion = await node.AwaitDecisionAsync("disk-low/local", DecisionState.AwaitingApproval);
            Assert.Equal(("delete_expired", "the act is irreversible"), (deletion.Call.Tool, deletion.Note));
            await node.Agents.ApproveDecisionAsync(new() { Id = deletion.Id, Digest = deletion.Digest });
            Assert.Matches(
                "less than 512 MiB.*du -sh", (await node.AwaitDecisionAsync("disk-low/", DecisionState.Failed)).Note);
        }
        finally
        {
            await SystemProgram.RunAsync(["umount", "--lazy", data]);
        }
    }

    /// <summary>A message is stuck only after five minutes, so the test writes an old one into the node's tables.</summary>
    [Fact]
    public async Task A_stuck_delivery_is_retried_and_verified_by_the_tables()
    {
        await using var node = await CommunityNode.StartAsync(folder, ("peers.listen", "/ip4/127.0.0.1/tcp/0"));
        using var store = MessageData.Tables.OpenStore(folder.PathOf("data/messages.db"));
        var home = await new HomeKey(store, node.Chain.Genesis.ChainId).GetName(default);
        var sequence = CircleCore.SequenceAt(DateTimeOffset.UtcNow.AddMinutes(-6).ToUnixTimeMilliseconds());
        store.Writer.Execute(
            """
            INSERT INTO circle (id, home, kind, head, epoch, bytes) VALUES ('c', @p0, 1, @p1, 0, 0);
            INSERT INTO circle_member (person, circle, other, since, until) VALUES ('bob', 'c', '', 0, 0);
            INSERT INTO circle_route VALUES ('bob', 'far');
            INSERT INTO circle_entry VALUES ('c', @p1, '', @p2, 0, 0, '', @p3, @p3, @p3, 0, NULL, 0)
            """,
            [home, (long)sequence, (long)EntryClass.Packet, new byte[1]]);
        var deliveries = node.Gateway.Node.Offers.Require<IDeliveries>();
        await Eventually.Async(async () => await deliveries.Check("far", default) is not null);
        using var log = new LogLines();
        var behavior = TestHealth.CreateBehavior(node.Gateway.Node.Offers, TimeSpan.Zero, log, TimeProvider.System);

        var task = Assert.Single((await behavior.Observe(Agent, "", default)).Tasks);
        var call = Assert.Single(await behavior.Decide(Agent, task, default)).Call!;
        var tool = behavior.CreateTools(Agent).Single(one => one.Name == call.Tool);
        var arguments = JsonElement.Parse(call.Arguments);

        Assert.Contains(log.Written, line => line.Contains("operator far are overdue", StringComparison.Ordinal));
        Assert.Equal("""{"changed":true}""", await tool.Run(arguments, "key", default));
        Assert.StartsWith("the messages still wait: it is not connected", await tool.Verify!(arguments, default, default));
        await store.Write(sql => RouteTable.Record(sql, "c", "far", sequence), default);
        await Eventually.ValueAsync(() => tool.Verify(arguments, default, default), problem => problem is null, problem => problem!);
        Assert.Equal("""{"changed":false}""", await tool.Run(arguments, "key", default));
    }

    private static Task<string?> AwaitProblemAsync(CommunityNode node) => Eventually.ValueAsync(
        async () => (await node.Agents.GetAgentAsync(new() { Name = Name })).LastCycle?.Report
            .FirstOrDefault(line => line.StartsWith("problem: node", StringComparison.Ordinal)),
        line => line is not null,
        _ => "the report has no problem of the node");

    private Task<CommunityNode> StartAsync(params (string Key, string Value)[] settings) => CommunityNode.StartAsync(
        folder,
        [
            ("network-health.grace-period", "500ms"),
            ($"agents.{Name}.interval", "200ms"),
            ($"agents.{Name}.level", "autonomous"),
            .. settings,
        ]);
}
