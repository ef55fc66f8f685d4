using System.Buffers.Binary;
using System.Text;
using Vivim.Agents.Accounts;
using Vivim.Agents.Coordination;
using Vivim.Agents.Decisions;
using Vivim.Agents.Loop;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Coordination;

[Collection(AgentCollection.Name)]
[SystemTest(SystemPart.Ai)]
public sealed class CoordinationTests(AgentNode node) : IAsyncLifetime
{
    private AgentOperator Agents => node.Agents;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Agents.AssertAuditPasses();

    [Fact]
    public async Task A_task_moves_on_when_its_lease_expires_and_takes_effect_once()
    {
        Need.Sandbox();
        await Agents.Start("first", "second");
        var stuck = node.World.Hold("stuck");
        var blocker = await Agents.Propose("errand", "lock", "stuck");
        await node.World.AwaitEffect("stuck");
        var request = new AssignTaskRequest
        {
            Id = "e1",
            Capability = "errand",
            Input = OutsideWorld.Call("lock", "e1"),
            TimeoutMs = 2_000,
        };

        var leased = await Agents.AssignTaskAsync(request);
        var decided = await Agents.AwaitDecided(leased);

        Assert.Equal("first", leased.Agent);
        Assert.Equal("second", decided.Agent);
        var late = await node.Runtime.Store.Write(
            tables => Incarnation.Claim(tables, node.Runtime.Registry.Require("first")));
        var proposal = new Proposal(Proposal.CreateCall("lock", new { door = "e1" }), "too late", 1);
        var recorder = new DecisionRecorder(node.Runtime.Store, node.Runtime.Registry, late);
        Assert.Empty(await recorder.Record(new(leased.Task) { Assignment = "e1" }, new Verdict([proposal])));
        Assert.Equal(decided, await Agents.AssignTaskAsync(request));
        await Agents.AssignTaskAsync(new(request) { Input = "other" }).AssertRefused("TASK_ID_TAKEN");
        stuck.SetResult();
        await Agents.Await(blocker.Id, DecisionState.Done);
        await Agents.Await(decided.Decisions[0], DecisionState.Done);
        Assert.Single(node.World.ListEffects("e1"));
    }

    [Fact]
    public async Task A_critical_call_needs_two_thirds_of_the_weight_and_anybody_can_recount()
    {
        Need.Sandbox();
        await Agents.Start("chair");
        // Other tests of this node start them.
        foreach (var name in (string[])["ally", "sceptic"]) await Agents.StopAgentAsync(new() { Name = name });
        Assert.Matches("no other agent can vote", (await Agents.Propose("council", "lock", "cellar")).Note);
        await Agents.Start("ally", "sceptic");

        var passed = await Agents.Await((await Agents.Propose("council", "lock", "vault")).Id, DecisionState.Done);
        var failed = await Agents.Await((await Agents.Propose("council", "unlock", "vault")).Id, DecisionState.Refused);

        Assert.Equal(["lock"], node.World.ListEffects("vault"));
        Assert.Equal(5, Recount(passed, approves: true));
        Assert.Equal(4, Recount(failed, approves: false));
        foreach (var vote in passed.Votes)
        {
            var voter = await Agents.GetAgentAsync(new() { Name = vote.Agent });
            Assert.Equal(voter.Did, $"{ChainAccount.DeriveDid(new PublicKey(vote.Key.Span))}");
        }

        passed.Votes[0].Weight++;
        Assert.Equal(0, VoteCore.Count(node.Runtime.ChainId, passed).Approving);
    }

    [Fact]
    public async Task An_agents_reputation_multiplies_its_weight_in_a_vote()
    {
        await Agents.Start("chair", "ally", "sceptic");
        var plain = await Agents.Await((await Agents.Propose("council", "lock", "attic")).Id, DecisionState.Done);
        var scores = plain.Votes.Select(vote => ChainAccount.DeriveDid(new PublicKey(vote.Key.Span)))
            .Zip([999L, 1_000, 1_000_000])
            .ToDictionary();
        var registry = new AgentRegistry(node.Runtime.Registry.All) { GetScore = did => scores[did] };
        var weighed = new Decision { Task = plain.Task };

        await node.Runtime.Store.Read(
            tables =>
            {
                new Voting(tables, registry).Open(registry.Require("chair"), weighed);
                return true;
            },
            default);

        Assert.Equal([1U, 2, 4], weighed.Votes.Zip(plain.Votes, (after, before) => after.Weight / before.Weight));
    }

    [Fact]
    public async Task The_clearly_stronger_agent_wins_a_conflict_in_either_order()
    {
        await Agents.Start("weak", "strong");

        var earlier = await Agents.Propose("weak", "lock", "gate");
        var winner = await Agents.Propose("strong", "unlock", "gate");
        var later = await Agents.Propose("weak", "lock", "gate");

        Assert.Equal(winner.Id, (await Agents.Await(earlier.Id, DecisionState.Refused)).ConflictsWith);
        Assert.Equal(DecisionState.Refused, later.State);
    }

    [Fact]
    public async Task A_person_settles_a_close_conflict_and_the_outcome_binds_other_agents()
    {
        Need.Sandbox();
        await Agents.Start("weak", "peer", "worker");
        var locking = await Agents.Propose("weak", "lock", "hatch");
        var unlocking = await Agents.Propose("peer", "unlock", "hatch");
        Assert.Equal(locking.Id, unlocking.ConflictsWith);

        await Agents.Approve(unlocking);

        await Agents.Approve(locking).AssertRefused("is refused");
        await Agents.Await(unlocking.Id, DecisionState.Done);
        Assert.Equal(DecisionState.AwaitingApproval, (await Agents.Propose("worker", "lock", "hatch")).State);
        Assert.Equal(["unlock"], node.World.ListEffects("hatch"));
    }

    private static byte[] Encode(uint number)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, number);
        return bytes;
    }

    private static byte[] Encode(string text) => [0, (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    /// <summary>Follows docs/spec/decision-log.md, without the node's encoder.</summary>
    private long Recount(Decision decision, bool approves)
    {
        byte[] signed =
        [
            .. Encode("vivim/agent-vote/v1"),
            .. Encode(node.Runtime.ChainId),
            .. Convert.FromHexString(decision.Digest),
            approves ? (byte)1 : (byte)0,
            .. decision.Votes.SelectMany(vote => vote.Key.Concat(Encode(vote.Weight))),
        ];
        return decision.Votes
            .Where(vote => !vote.Signature.IsEmpty && new PublicKey(vote.Key.Span).Verifies(signed, new Signature(vote.Signature.Span)))
            .Sum(vote => vote.Weight);
    }
}
