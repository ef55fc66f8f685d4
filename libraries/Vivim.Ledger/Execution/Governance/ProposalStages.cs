using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using ProposalStage = Vivim.Protocol.V1.ProposalStage;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>The only place where a proposal changes its stage.</summary>
internal static class ProposalStages
{
    /// <summary>Ends the voting, and settles the deposit.</summary>
    public static void Close(ProposalRecord proposal, Transaction cause, BlockEffects block)
    {
        var stage = proposal.Outlook;
        if (stage == ProposalStage.Vetoed) block.State.CreditTreasury(proposal.Deposit);
        else block.State.Credit(proposal.Proposer, proposal.Deposit);

        var executableMs = stage == ProposalStage.Queued ? block.TimeMs + proposal.OutlookTimelockMs : 0;
        Move(proposal with { ClosedMs = block.TimeMs, ExecutableMs = executableMs }, stage, cause, block);
    }

    /// <summary>Ends an open proposal without its action. A deposit that it still holds goes back.</summary>
    public static void Cancel(ProposalRecord proposal, Transaction cause, BlockEffects block)
    {
        if (proposal.Stage == ProposalStage.Voting)
        {
            block.State.Credit(proposal.Proposer, proposal.Deposit);
            proposal = proposal with { ClosedMs = block.TimeMs };
        }

        Move(proposal, ProposalStage.Cancelled, cause, block);
    }

    /// <summary>Gives an open proposal its next stage. Its deposit has been settled.</summary>
    public static void Move(ProposalRecord proposal, ProposalStage stage, Transaction cause, BlockEffects block)
    {
        if (!proposal.IsOpen) throw new BrokenInvariantException("a final stage is final");
        var moved = proposal with { Stage = stage };
        if (!moved.IsOpen)
        {
            moved = moved with { EndedMs = block.TimeMs };
            ProposalIndex.Read(block.State).Remove(proposal.Id).Write(block.State);
        }

        moved.Write(block.State);
        var detail = new EventDetail(proposal.TransactionId, proposal.Id, (ulong)stage);
        block.Emit(LedgerEventType.ProposalAdvanced, cause.Sender, proposal.Proposer, cause.Id, detail);
    }
}
