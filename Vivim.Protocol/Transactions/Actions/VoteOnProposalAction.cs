using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender casts the vote of <paramref name="Validator"/>, or its own if that is null.</summary>
public sealed record VoteOnProposalAction(ulong ProposalId, V1.VoteChoice Choice, PublicKey? Validator)
    : TransactionAction
{
    internal static Refusal? Decode(V1.VoteOnProposal message, out TransactionAction? action) => Fields.Read(
        () => new VoteOnProposalAction(
            message.ProposalId, Fields.Choice(message.Choice, "the choice"), ReadValidator(message.Validator)),
        out action);

    private static PublicKey? ReadValidator(string text)
    {
        if (text.Length == 0) return null;
        return Did.TryParseKey(text, out var key) ? key : throw new MalformedException("the validator is not a did:key");
    }
}
