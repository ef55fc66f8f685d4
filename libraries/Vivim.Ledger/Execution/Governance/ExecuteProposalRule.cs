using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using ProposalStage = Vivim.Protocol.V1.ProposalStage;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>Anybody takes a proposal's next step, once it is due. The stage makes a repetition fail.</summary>
internal sealed class ExecuteProposalRule : TokenRule<ExecuteProposalAction>
{
    protected override ReceiptCode Execute(ExecuteProposalAction action, Transaction transaction, BlockEffects block)
    {
        if (ProposalRecord.Read(block.State, action.ProposalId) is not { } proposal) return ReceiptCode.ProposalUnknown;
        if (!proposal.IsOpen) return ReceiptCode.ProposalEnded;
        if (!proposal.IsDue(block)) return ReceiptCode.TooEarly;

        if (proposal.Stage == ProposalStage.Voting) ProposalStages.Close(proposal, transaction, block);
        else if (block.TimeMs >= proposal.LapseMs) ProposalStages.Move(proposal, ProposalStage.Lapsed, transaction, block);
        else Enact(proposal, transaction, block);
        return ReceiptCode.Ok;
    }

    /// <summary>An action that fails is an outcome of the proposal, and no failure of the transaction.</summary>
    private static void Enact(ProposalRecord proposal, Transaction transaction, BlockEffects block)
    {
        var enactment = new Enactment(proposal, transaction, block);
        var code = enactment.Run(proposal.ReadAction(block.State));
        var stage = code == ReceiptCode.Ok ? ProposalStage.Executed : ProposalStage.Failed;
        ProposalStages.Move(enactment.Proposal with { Failure = code }, stage, transaction, block);
    }
}
