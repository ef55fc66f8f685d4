using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>
/// The sender approves the open proposal that <paramref name="Proposer"/> made in the transaction <paramref name="ProposalId"/>.
/// </summary>
public sealed record ApproveValidatorChangeAction(PublicKey Proposer, Hash256 ProposalId) : AuthorityAction
{
    internal static Refusal? Decode(V1.ApproveValidatorChange message, out TransactionAction? action)
    {
        action = null;
        if (!Did.TryParse(message.Proposer, out var proposer) || proposer.Method != DidMethod.Key)
            return Refusal.Malformed("the proposer is not a did:key");
        if (message.ProposalId.Length != Hash256.Size)
            return Refusal.Malformed($"the proposal id has {message.ProposalId.Length} bytes, not {Hash256.Size}");
        action = new ApproveValidatorChangeAction(proposer.Key, new Hash256(message.ProposalId.Span));
        return null;
    }
}
