using Vivim.Ledger.Execution.Actions;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>The rule of an action that needs a chain with tokens. A validator may send it from its did:key.</summary>
internal abstract class TokenRule<TAction> : ActionRule<TAction>
    where TAction : TransactionAction
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        if (terms.Governance is null) return new Refusal(RefusalReason.TokensMissing, terms.Rules.ExplainMissingTokens());
        return sender.MayUseTokensAsKey(transaction.Action) ? null : base.Check(transaction, sender, terms);
    }
}
