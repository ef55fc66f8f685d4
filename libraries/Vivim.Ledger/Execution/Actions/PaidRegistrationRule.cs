using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A key makes an identity, and pays by work or by an invitation (docs/decisions/chain.md).</summary>
internal sealed class PaidRegistrationRule : RegisterIdentityRule
{
    public override Type Action => typeof(PaidRegistrationAction);

    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        if (terms.Parameters.RegistrationWorkBits == 0)
            return new(RefusalReason.Malformed, "registrations are free on this chain: send a register_identity");
        if (transaction.Action is PaidRegistrationAction { Work: not null })
            return terms.Work.Check(transaction, terms);
        // A key has one first transaction, so an invitation pays once.
        return sender.InvitedBy is not null && transaction.Nonce == 0
            ? null
            : new(RefusalReason.RegistrationUnpaid, $"{transaction.Sender} has no invitation, or has used it");
    }

    public override void Charge(Transaction transaction, BlockEffects block)
    {
        base.Charge(transaction, block);
        block.State.Set(StateKey.Work, WorkBook.Read(block.State).After(transaction).ToBytes());
    }
}
