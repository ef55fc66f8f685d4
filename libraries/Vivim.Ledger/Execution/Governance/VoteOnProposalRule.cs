using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>An elector votes, or the person that it has appointed does.</summary>
internal sealed class VoteOnProposalRule : TokenRule<VoteOnProposalAction>
{
    protected override ReceiptCode Execute(VoteOnProposalAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var sender = transaction.Sender;
        if (ProposalRecord.Read(state, action.ProposalId) is not { } proposal) return ReceiptCode.ProposalUnknown;
        if (!proposal.TakesVotes(block)) return ReceiptCode.VotingOver;

        var did = action.Validator is { } validator ? Did.OfKey(validator) : sender;
        if (did != sender && Electorate.FindVoter(state, did.Key) != sender) return ReceiptCode.NotAnElector;
        if (Electorate.Find(state, proposal.Id, did) is not { } elector) return ReceiptCode.NotAnElector;

        var tally = proposal.Tally.Move(elector.Weight, elector.Choice, action.Choice);
        (proposal with { Tally = tally, VotingEndMs = GetVotingEnd(proposal, tally, block.TimeMs) }).Write(state);
        Electorate.Write(state, proposal.Id, elector with { Choice = action.Choice });
        var detail = new EventDetail(proposal.TransactionId, proposal.Id, (ulong)action.Choice);
        block.Emit(LedgerEventType.Voted, sender, did, transaction.Id, detail);
        return ReceiptCode.Ok;
    }

    /// <summary>A quorum that comes in the last quarter adds a quarter, so that the others can still answer it.</summary>
    private static long GetVotingEnd(ProposalRecord proposal, Tally tally, long timeMs)
    {
        var quarter = (proposal.VotingEndMs - proposal.ProposedMs) / 4;
        var isLateQuorum = tally.HasQuorum && !proposal.Tally.HasQuorum && timeMs >= proposal.VotingEndMs - quarter;
        return isLateQuorum ? Math.Max(timeMs, proposal.VotingEndMs) + quarter : proposal.VotingEndMs;
    }
}
