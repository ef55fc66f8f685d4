using Google.Protobuf;
using Vivim.Agents.Accounts;
using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Coordination;

/// <summary>An agent's opinion of a critical decision.</summary>
internal sealed record Ballot(string Agent, bool Approves, string Reason);

/// <summary>Holds the votes on critical decisions, within one write.</summary>
internal sealed class Voting(AgentTables tables, AgentRegistry registry)
{
    /// <summary>Fixes a new decision's electorate and its weights. The caller saves the decision.</summary>
    public void Open(AgentProfile proposer, Decision decision)
    {
        // A manual agent does not even deliberate without an approval.
        var voters = registry.ListCapable(tables, decision.Task.Capability)
            .Where(agent => agent == proposer || agent.Definition.Level != AutonomyLevel.Manual)
            .Where(agent => tables.Keys.Find(agent.Name) is not null)
            .ToList();
        if (voters.Count < 2)
        {
            new ApprovalGate(tables, proposer).AskPerson(decision, "the tool is critical, and no other agent can vote");
            return;
        }

        foreach (var voter in voters)
        {
            var key = Invariant.Present(tables.Keys.Find(voter.Name), "a voter has a key").PublicKey;
            decision.Votes.Add(new AgentVote
            {
                Agent = voter.Name,
                Key = ByteString.CopyFrom(key.Bytes),
                Weight = VoteCore.Weigh(voter.Definition.Weight, registry.GetScore(ChainAccount.DeriveDid(key))),
            });
        }

        decision.MoveTo(DecisionState.Voting, "the tool is critical", tables.NowMs + proposer.Definition.VoteTimeoutMs);
    }

    /// <summary>Lists the decisions on which an agent has yet to vote.</summary>
    public List<Decision> ListAwaiting(string agent) =>
        tables.Decisions.ListInState(DecisionState.Voting).FindAll(
            decision => FindMissingVote(decision, agent) is not null);

    /// <summary>Signs and logs a vote, and ends the voting once its outcome is certain.</summary>
    public void Cast(long id, Ballot ballot, SigningKey key, string chainId)
    {
        var decision = tables.Decisions.Require(id);
        if (decision.State != DecisionState.Voting || FindMissingVote(decision, ballot.Agent) is not { } vote) return;
        var signature = key.Sign(VoteCore.Frame(chainId, decision, ballot.Approves));
        vote.Approves = ballot.Approves;
        vote.Reason = PrintableText.Of(ballot.Reason, 200);
        vote.Signature = ByteString.CopyFrom(signature.Bytes);

        var tally = VoteCore.Count(chainId, decision);
        if (tally.HasFailed) decision.MoveTo(DecisionState.Refused, $"the vote has failed: {tally}");
        if (tally.HasPassed && registry.Find(decision.Agent) is { } proposer)
        {
            new ApprovalGate(tables, proposer).Admit(decision);
        }

        tables.Decisions.Save(decision, detail: $"{ballot.Agent} has voted: {tally}");
    }

    /// <summary>Hands each vote that has timed out to a person.</summary>
    public void EscalateOverdue(string chainId)
    {
        foreach (var decision in tables.Decisions.ListOverdue(DecisionState.Voting))
        {
            if (registry.MayRunElsewhere(decision.Agent)) continue;
            var note = $"the vote has timed out: {VoteCore.Count(chainId, decision)}";
            if (registry.Find(decision.Agent) is { } proposer) new ApprovalGate(tables, proposer).AskPerson(decision, note);
            else decision.MoveTo(DecisionState.Expired, note);
            tables.Decisions.Save(decision);
        }
    }

    private static AgentVote? FindMissingVote(Decision decision, string agent) =>
        decision.Votes.FirstOrDefault(vote => vote.Agent == agent && vote.Signature.IsEmpty);
}
