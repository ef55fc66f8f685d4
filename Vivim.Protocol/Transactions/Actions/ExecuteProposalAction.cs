namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender asks for a proposal's next step.</summary>
public sealed record ExecuteProposalAction(ulong ProposalId) : TransactionAction
{
    internal static Refusal? Decode(V1.ExecuteProposal message, out TransactionAction? action)
    {
        action = new ExecuteProposalAction(message.ProposalId);
        return null;
    }
}
