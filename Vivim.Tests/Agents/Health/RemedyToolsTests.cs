using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Parts;
using Vivim.Actors.Workers;
using Vivim.Agents.Health;
using Vivim.Extensions;
using Vivim.Tests.Gateway;
using Vivim.Tests.Transport;
using Vivim.Transport.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

/// <summary>The tools on a real node, called as a model or a late approval might call them.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class RemedyToolsTests : IAsyncLifetime
{
    private const string Changed = """{"changed":true}""";
    private const string Unchanged = """{"changed":false}""";

    private static readonly AgentContext Agent = new("medic", _ => throw new NotSupportedException("it signs nothing"));

    private readonly TemporaryFolder folder = new();
    private readonly TestPeer peer = new();
    private InnerGateway gateway = null!;
    private NetworkHealthBehavior behavior = null!;

    private Offers Offers => gateway.Node.Offers;

    public async ValueTask InitializeAsync()
    {
        peer.Transport.Handle("/vivim/hello/1", 1, (stream, cancellation) => stream.CopyToAsync(stream, cancellation));
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            ("peers.connect", $"{peer.Address.WithPeer(peer.Id)}"),
            ("workers.gc.retry.first-pause", "600s"),
            ("workers.gc.retry.longest-pause", "600s"),
            ("workers.p2pconnect.retry.first-pause", "600s"),
            ("workers.p2pconnect.retry.longest-pause", "600s"));
        behavior = TestHealth.CreateBehavior(Offers, TimeSpan.Zero, NullLogger.Instance, TimeProvider.System);
        await Eventually.ValueAsync(
            Observe, seen => seen.Report.Contains("no problems"), seen => string.Join('\n', seen.Report));
    }

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        await peer.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task A_worker_is_restarted_only_while_it_needs_it()
    {
        Offers.Require<NodeWorkers>().Region.Tell(new CrashWorker("gc-local", "the test"), null);
        var restart = await AwaitProposal("worker-failed/gc-local");
        Assert.Matches("gc-local has failed.*\"height\":\\d", await Run(Proposal.CreateCall("read_health", new { })));

        await Repair(restart);

        await AssertRefused("no figure gc-elsewhere/health", Proposal.CreateCall(restart.Tool, new { worker = "gc-elsewhere" }));
    }

    [Fact]
    public async Task A_link_is_repaired_only_while_the_operator_wants_it()
    {
        var peers = Offers.Require<NodePeers>();
        await peer.Transport.Disconnect(peers.Self, "cable pulled");
        var reconnect = await AwaitProposal($"link-cut/{peer.Id}@local");
        await Repair(reconnect);

        peers.BanTemporarily(peer.Id, "sent garbage");
        var lift = await AwaitProposal($"peer-banned/{peer.Id}@local");
        await AssertRefused("banned: sent garbage", reconnect);
        await Repair(lift);
        var undo = FindTool(lift).Undo!;
        Assert.Null(undo(JsonElement.Parse(lift.Arguments), JsonElement.Parse(Unchanged)));
        await Run(undo(JsonElement.Parse(lift.Arguments), JsonElement.Parse(Changed))!);
        Assert.NotNull(peers.Show(peer.Id).Standing.Ban?.Until);

        peers.Ban(peer.Id, "for good");
        await AssertRefused("an operator has banned", lift);
        peers.Unban(peer.Id);
        await peers.Disconnect(peer.Id);
        await AssertRefused("does not dial", reconnect);
        await AssertRefused("not a libp2p peer id", Proposal.CreateCall(lift.Tool, new { node = "local", peer = "x" }));
        await AssertRefused("no node other", Proposal.CreateCall(lift.Tool, new { node = "other", peer = "x" }));
    }

    private Task<Observation> Observe() => behavior.Observe(Agent, "", default);

    private async Task<V1.ToolCall> AwaitProposal(string taskId)
    {
        var observation = await Eventually.ValueAsync(
            Observe, seen => seen.Tasks.Any(task => task.Id == taskId), seen => string.Join('\n', seen.Report));
        return Assert.Single(await behavior.Decide(Agent, observation.Tasks.Single(task => task.Id == taskId), default)).Call!;
    }

    private async Task Repair(V1.ToolCall call)
    {
        var result = JsonElement.Parse(await Run(call));
        Assert.True(result.GetProperty("changed").GetBoolean());
        await Eventually.ValueAsync(Verify, problem => problem is null, problem => problem!);
        Assert.Equal(Unchanged, await Run(call));

        Task<string?> Verify() => FindTool(call).Verify!(JsonElement.Parse(call.Arguments), result, default);
    }

    private async Task AssertRefused(string cause, V1.ToolCall call) =>
        Assert.Matches(cause, (await Assert.ThrowsAsync<NothingDoneException>(() => Run(call))).Message);

    private Task<string> Run(V1.ToolCall call) => FindTool(call).Run(JsonElement.Parse(call.Arguments), "key", default);

    private Tool FindTool(V1.ToolCall call) => behavior.CreateTools(Agent).Single(tool => tool.Name == call.Tool);
}
