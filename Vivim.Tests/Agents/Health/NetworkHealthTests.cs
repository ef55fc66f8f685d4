using Vivim.Client;
using Vivim.Tests.Gateway;
using Vivim.Tests.Transport;
using Vivim.Transport.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

/// <summary>An agent looks after a real link. The node's own redial would come only after minutes.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class NetworkHealthTests : IAsyncLifetime
{
    private const string Name = "network-health";

    private readonly TemporaryFolder folder = new();
    private readonly TestPeer peer = new();
    private InnerGateway gateway = null!;
    private VivimClient client = null!;

    private AgentOperator Agents => client.OperateAgents(gateway.OperatorKey);

    private NodePeers Peers => gateway.Node.Offers.Require<NodePeers>();

    private bool IsLinked => Peers.Show(peer.Id).Connections.Any(connection => connection.IsActive);

    public async ValueTask InitializeAsync()
    {
        // The node's own hello, sent back, is that of a node of its network.
        peer.Transport.Handle("/vivim/hello/1", 1, (stream, cancellation) => stream.CopyToAsync(stream, cancellation));
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            ("peers.connect", $"{peer.Address.WithPeer(peer.Id)}"),
            ("workers.p2pconnect.retry.first-pause", "600s"),
            ("workers.p2pconnect.retry.longest-pause", "600s"),
            ("network-health.grace-period", "1s"),
            ($"agents.{Name}.interval", "200ms"),
            ($"agents.{Name}.level", "advisory"));
        client = VivimClient.Connect(gateway.Grpc);
        await Eventually.Async(() => Task.FromResult(IsLinked));
        await Agents.StartAgentAsync(new() { Name = Name });
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        await gateway.DisposeAsync();
        await peer.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    [SystemTest(SystemPart.Ai)]
    public async Task A_cut_link_is_repaired_alone_and_so_is_a_ban_which_can_be_put_back()
    {
        await Agents.DefineAgentAsync(new() { Name = Name, Settings = { ["level"] = "autonomous" } });
        await peer.Transport.Disconnect(Peers.Self, "cable pulled");

        var repair = await AwaitDecision("reconnect_peer", V1.DecisionState.Done);
        Assert.True(IsLinked);
        Assert.Null(repair.Approval);
        Assert.Matches($"cut off from peer {peer.Id}.*cable pulled", repair.Task.Summary);
        var log = await Agents.ReadDecisionLogAsync(new() { Decision = repair.Id });
        Assert.Contains(log.Entries, entry => entry.Decision.State == V1.DecisionState.Started);

        Assert.True(Peers.BanTemporarily(peer.Id, "sent garbage"));
        var lift = await AwaitDecision("lift_ban", V1.DecisionState.Done);
        Assert.EndsWith("by an automatic ban: sent garbage", lift.Task.Summary);
        Assert.True(IsLinked);

        await Agents.OverrideDecisionAsync(new() { Id = lift.Id });
        await AwaitDecision("restore_ban", V1.DecisionState.Done);
        Assert.NotNull(Peers.Show(peer.Id).Standing.Ban?.Until);
    }

    [Fact]
    public async Task A_late_approval_does_not_lift_an_operators_ban()
    {
        var lift = await ProvokeBan();
        await client.OperatePeers(gateway.OperatorKey).BanAsync(peer.Id, "for good");

        await Approve(lift);

        Assert.Matches("an operator has banned", (await AwaitDecision("lift_ban", V1.DecisionState.Failed)).Note);
        await AwaitReport($"problem: node local is cut off from peer {peer.Id} by an operator's ban: for good");
    }

    [Fact]
    public async Task A_question_is_withdrawn_once_its_problem_has_ended()
    {
        var lift = await ProvokeBan();
        await client.OperatePeers(gateway.OperatorKey).UnbanAsync(peer.Id);

        var withdrawn = await AwaitDecision("lift_ban", V1.DecisionState.Expired);

        Assert.Equal(lift.Id, withdrawn.Id);
        Assert.Equal("its problem has ended", withdrawn.Note);
    }

    [Fact]
    public async Task A_lifted_ban_is_restored_if_the_link_stays_down()
    {
        var lift = await ProvokeBan();
        peer.Book.Ban(Peers.Self, "the feeling is mutual");

        await Approve(lift);

        Assert.Matches("still cut off", (await AwaitDecision("lift_ban", V1.DecisionState.Failed)).Note);
        Assert.Equal(lift.Id, (await AwaitDecision("restore_ban", V1.DecisionState.Done)).Undoes);
        Assert.NotNull(Peers.Show(peer.Id).Standing.Ban?.Until);
    }

    private Task<V1.Decision> ProvokeBan()
    {
        Assert.True(Peers.BanTemporarily(peer.Id, "sent garbage"));
        return AwaitDecision("lift_ban", V1.DecisionState.AwaitingApproval);
    }

    private Task<V1.Decision> Approve(V1.Decision decision) =>
        Agents.ApproveDecisionAsync(new() { Id = decision.Id, Digest = decision.Digest });

    private async Task<V1.Decision> AwaitDecision(string tool, V1.DecisionState state)
    {
        var list = await Eventually.ValueAsync(
            () => Agents.ListDecisionsAsync(new()), all => all.Decisions.Any(Matches), all => $"no {tool} is {state}: {all}");
        return list.Decisions.First(Matches);

        bool Matches(V1.Decision decision) => decision.Call?.Tool == tool && decision.State == state;
    }

    private Task<V1.Agent> AwaitReport(string line) => Eventually.ValueAsync(
        () => Agents.GetAgentAsync(new() { Name = Name }),
        agent => agent.LastCycle?.Report.Any(reported => reported.StartsWith(line, StringComparison.Ordinal)) == true,
        agent => $"the report lacks '{line}': {agent.LastCycle}");
}
