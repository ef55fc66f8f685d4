using Vivim.Ledger.Execution.Actions;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>
/// The rule of an action that needs a chain with tokens. A validator may send it from its did:key. After it has left
/// the set, that key can still manage its stake and spend its tokens.
/// </summary>
internal abstract class TokenRule<TAction> : ActionRule<TAction>
    where TAction : TransactionAction
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        if (terms.Governance is null) return new Refusal(RefusalReason.TokensMissing, terms.Rules.ExplainMissingTokens());

        // A fresh key is no sender even with tokens, or it would bypass the price of a registration.
        var isSpending = transaction.Action.Outlay > 0 && sender.Account.Nonce > 0;
        var mayUseKey = sender.IsAuthority || ((sender.HasStake || isSpending) && transaction.Action is not AuthorityAction);
        return mayUseKey ? null : base.Check(transaction, sender, terms);
    }
}
