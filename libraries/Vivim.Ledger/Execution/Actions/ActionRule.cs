using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>What the rules say of one kind of action: who may send it, and what it does.</summary>
internal abstract class ActionRule
{
    public abstract Type Action { get; }

    /// <summary>
    /// Why no block may include the transaction, judged by the parent's state. By default only persons and authorities act.
    /// </summary>
    public virtual Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) => transaction switch
    {
        { Action: AuthorityAction } when sender.IsAuthority => null,
        { Action: AuthorityAction } => new(
            RefusalReason.NotAnAuthority,
            $"{transaction.Sender} is not the did:key of a current validator: only those may send this action"),
        { Sender.Method: DidMethod.Key } => new(
            RefusalReason.SenderUnknown, "a did:key may only register, or act as an authority: register, then send as the did:vivim"),
        _ => null,
    };

    /// <summary>Takes what the action costs beside nonce and quota, whether it succeeds or not.</summary>
    public virtual void Charge(Transaction transaction, BlockEffects block)
    {
    }

    /// <summary>Acts and emits events. With any code but Ok, all of that is taken back.</summary>
    public abstract ReceiptCode Execute(Transaction transaction, BlockEffects block);
}

/// <inheritdoc/>
internal abstract class ActionRule<TAction> : ActionRule
    where TAction : TransactionAction
{
    public override Type Action => typeof(TAction);

    public sealed override ReceiptCode Execute(Transaction transaction, BlockEffects block) =>
        Execute((TAction)transaction.Action, transaction, block);

    protected abstract ReceiptCode Execute(TAction action, Transaction transaction, BlockEffects block);
}
