using System.Data;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Testing;

namespace Vivim.Tests.Agents.Extending;

[SystemTest(SystemPart.Ai)]
public sealed class ExtensionTests
{
    private static readonly (string, string) FastBlocks = ("genesis.block-interval", "250ms");

    [Fact]
    public async Task A_handler_that_fails_after_its_write_is_restarted_and_counts_each_post_and_event_once()
    {
        var failures = 0;
        var extension = new TestExtension("tally", builder =>
        {
            builder.AddMigration("CREATE TABLE tally_seen (what TEXT PRIMARY KEY, times BIGINT NOT NULL)");
            builder.AddMigration("ALTER TABLE tally_seen ADD COLUMN parent TEXT", isAdditive: true);
            builder.AddWorker("tally", node => new LoopWorker(
                "",
                node.Tables.FollowPosts("posts", (sql, post) => Count(sql, post.Text, post.ReplyTo?.ToString())),
                node.Tables.FollowEvents("follows", [LedgerEventType.Followed], (sql, _) => Count(sql, "follow", null))));
        });
        await using var node = await TestNode.StartAsync(extension, FastBlocks, ("workers.tally.retry.first-pause", "10ms"));
        var people = await Task.WhenAll(node.RegisterAsync(), node.RegisterAsync());
        var withheld = new Draft("late").ToDocument(people[0].Did, nonce: 0).ToBytes();
        await people[0].ExecuteAsync(new() { Post = new() { Files = new PostFiles(Cid.Of(CidCodec.Raw, withheld), []).ToMessage() } });

        await Task.WhenAll(people[0].PostAsync(new("one")), people[1].PostAsync(new("two")), people[0].FollowAsync(people[1].Did));

        Assert.Equal(["follow 1", "one 1", "two 1"], await AwaitRows(3));
        using var text = new MemoryStream(withheld);
        await people[0].AttachAsync(text);
        Assert.Equal(["follow 1", "late 1", "one 1", "two 1"], await AwaitRows(4));
        var worker = (await node.Client.OperateWorkers(node.OperatorKey).ShowAsync("tally-0")).Worker;
        Assert.True(worker.Incarnation > 1, $"{worker}");
        Assert.Contains("part=\"tally\"", await node.Http.GetStringAsync("/metrics"), StringComparison.Ordinal);

        Task<List<string>> AwaitRows(int count) => TestNode.WaitForAsync(
            () => node.Extension.Tables.Query(
                "SELECT what, times FROM tally_seen ORDER BY what", row => $"{row.GetString("what")} {row.GetInt64("times")}"),
            found => found.Count >= count);

        void Count(ISql sql, string what, string? parent)
        {
            sql.Execute(
                "INSERT INTO tally_seen (what, times, parent) VALUES (@p0, 1, @p1) ON CONFLICT (what) DO UPDATE SET times = times + 1",
                what,
                parent);
            if (what == "two" && Interlocked.Increment(ref failures) == 1) throw new InvalidOperationException("a bug");
        }
    }

    [Fact]
    public async Task Its_account_and_its_model_are_logged_paid_and_stopped()
    {
        await using var world = await OutsideWorld.StartAsync();
        await using var node = await TestNode.StartAsync(new TestExtension("herald", _ => { }), FastBlocks);
        await node.Client.OperateApiKeys(node.OperatorKey).CreateApiKeyAsync(world.ProviderKey);
        var account = node.Extension.Account;

        var first = await account.Act("create_post", new { text = "a secret word" }, "greeting", default);
        var again = await account.Act("create_post", new { text = "a secret word" }, "greeting", default);
        await node.Extension.Model.GetResponseAsync("Hello");

        Assert.Equal($"{first}", $"{again}");
        var post = Assert.Single((await node.Client.PublicFeeds().ListAsync(FeedKind.Profile, $"{await account.GetDid(default)}")).Posts);
        Assert.Equal(("herald", true), (post.AuthorName, post.AuthorIsAgent));
        Assert.Contains("a secret word", $"{await account.Read("read_thread", new { post = post.Id }, default)}", StringComparison.Ordinal);
        var log = (await node.Agents.ReadDecisionLogAsync(new())).Entries.Where(entry => entry.By == "the extension herald").ToList();
        Assert.Equal(
            [DecisionLogKind.ModelCost, DecisionLogKind.ModelCall, DecisionLogKind.ExtensionAct],
            log.Select(entry => entry.Kind).Distinct());
        Assert.DoesNotContain(log, entry => entry.Detail.Contains("secret", StringComparison.Ordinal));
        await AssertRefused(ErrorReason.ToolForbidden, () => account.Read("create_post", new { text = "no" }, default));
        await node.Agents.AssertAuditPasses();

        // A restore may have forgotten acts, and so sets the emergency stop.
        var store = node.Extension.Require<AgentRuntime>().Store;
        await store.Write(RestoredAgents.Stop);
        Assert.True((await node.Agents.ListAgentsAsync(new())).Stop.Stopped);
        await node.Agents.ResumeAgentsAsync(new());
        await node.Agents.StopAllAgentsAsync(new());

        await AssertRefused(ErrorReason.AgentsStopped, () => account.Act("create_post", new { text = "late" }, "late", default));
        await AssertRefused(ErrorReason.AgentsStopped, () => node.Extension.Model.GetResponseAsync("Hello"));
    }

    [Fact]
    public async Task Its_routes_workers_and_tools_are_within_the_nodes_guards()
    {
        await using var world = await OutsideWorld.StartAsync();
        List<int> rung = [];
        var extension = new TestExtension("bell", builder =>
        {
            builder.AddWorkers("bell", count: 2, (_, number) => new LoopWorker($"bell number {number}"));
            builder.AddTool("ring", "Rings the bell.", _ => (int times) => rung.Add(times));
            builder.AddRoutes((routes, _) =>
            {
                routes.MapGet("/own", () => "for operators");
                routes.MapGet("/broken", string () => throw new InvalidOperationException("a password")).AllowAnonymous();
            });
        });
        await using var node = await TestNode.StartAsync(extension, FastBlocks, ("extensions.bell.budget", "0"));
        await node.Client.OperateApiKeys(node.OperatorKey).CreateApiKeyAsync(world.ProviderKey);

        await AssertRefused(ErrorReason.BudgetExceeded, () => node.Extension.Model.GetResponseAsync("Hello"));

        using var broken = await node.Http.GetAsync("/extensions/bell/broken");
        Assert.Equal(HttpStatusCode.InternalServerError, broken.StatusCode);
        Assert.DoesNotContain("password", await broken.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var visited = await node.Http.GetAsync("/extensions/bell/own");
        Assert.Equal(HttpStatusCode.Unauthorized, visited.StatusCode);
        var chainId = (await node.Client.GetStatusAsync()).ChainId;
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var token = CallerToken.Sign(chainId, "127.0.0.1", node.OperatorKey, nowMs, CallerToken.MaxLifetime);
        node.Http.DefaultRequestHeaders.Authorization = new("Bearer", token.ToText());
        Assert.Equal("for operators", await node.Http.GetStringAsync("/extensions/bell/own"));

        await node.Agents.Define("ringer", "model=rules", "level=assisted", "tools=ring", "instructions=ring {\"times\": 3}");
        await node.Agents.StartAgentAsync(new() { Name = "ringer" });
        var proposal = await node.WaitForDecisionAsync("ringer", DecisionState.AwaitingApproval);
        Assert.Equal(ToolEffect.Irreversible, proposal.Effect);
        Assert.Empty(rung);
        await node.Agents.ApproveDecisionAsync(new() { Id = proposal.Id, Digest = proposal.Digest });
        await node.WaitForDecisionAsync("ringer", DecisionState.Done);
        Assert.Equal([3], rung);

        await TestNode.WaitForAsync(
            () => node.Client.OperateWorkers(node.OperatorKey).ShowAsync("bell-1"), shown => shown.Worker.State == WorkerState.Running);
        var answer = await node.Extension.Bus.Request("bell-1", "name", default);
        Assert.Equal("bell number 1", Encoding.UTF8.GetString(answer.Span));
        var heard = new TaskCompletionSource<WorkerMessage>();
        using var subscription = node.Extension.Bus.Subscribe("news", (message, _) => Task.FromResult(heard.TrySetResult(message)));
        await TestNode.WaitForAsync(PublishAndLook, isHeard => isHeard);
        Assert.Equal("bell", (await heard.Task).From);

        Task<bool> PublishAndLook()
        {
            node.Extension.Bus.Publish("news", default);
            return Task.FromResult(heard.Task.IsCompleted);
        }
    }

    [Fact]
    public async Task A_behavior_that_throws_is_reported_and_hides_no_decision()
    {
        var extension = new TestExtension("moody", builder => builder.AddAgent("moody", _ => new Moody(), "interval = 100ms"));
        await using var node = await TestNode.StartAsync(extension, FastBlocks);

        await node.Agents.StartAgentAsync(new() { Name = "moody" });

        var proposal = await node.WaitForDecisionAsync("moody", DecisionState.AwaitingApproval);
        Assert.Contains("unreadable", $"{await node.Agents.GetDecisionAsync(new() { Id = proposal.Id })}", StringComparison.Ordinal);
        await TestNode.WaitForAsync(
            () => node.Agents.GetAgentAsync(new() { Name = "moody" }),
            agent => $"{agent.LastCycle}".Contains("has thrown FormatException", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_worker_still_has_the_nodes_services_while_the_node_stops()
    {
        var hasSaidFarewell = false;
        var extension = new TestExtension("polite", builder => builder.AddWorker("polite", node => new Parting(() =>
        {
            node.Bus.Publish("farewell", default);
            hasSaidFarewell = true;
        })));

        await using (var node = await TestNode.StartAsync(extension))
        {
            var workers = node.Client.OperateWorkers(node.OperatorKey);
            await TestNode.WaitForAsync(() => workers.ShowAsync("polite-0"), shown => shown.Worker.State == WorkerState.Running);
            Assert.False(hasSaidFarewell);
        }

        Assert.True(hasSaidFarewell);
    }

    private static async Task AssertRefused(ErrorReason reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<CallRefusedException>(call)).Reason);

    private sealed class Parting(Action part) : ServiceWorker
    {
        public override Task Stop(CancellationToken cancellationToken) => Task.Run(part, CancellationToken.None);
    }

    /// <summary>Finds one task, and then fails in all else that it can.</summary>
    private sealed class Moody : AgentBehavior
    {
        public override IReadOnlyList<AgentCapability> Capabilities { get; } = [new() { Name = "sulk", Tools = { "create_post" } }];

        public override Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation) => cursor.Length > 0
            ? throw new FormatException()
            : Task.FromResult(new Observation([new() { Id = "once", Capability = "sulk" }], []) { Cursor = "seen" });

        public override Task<IReadOnlyList<Proposal>> Decide(AgentContext agent, AgentTask task, CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<Proposal>>([new(Proposal.CreateCall("create_post", new { text = "Hmph" }), "moody", 1)]);

        public override Task<IReadOnlyList<TaskText>> LoadTexts(Decision decision, CancellationToken cancellation) =>
            throw new FormatException();
    }
}
