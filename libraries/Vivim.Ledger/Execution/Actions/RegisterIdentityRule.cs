using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A key makes an identity, on a chain that asks no price for it.</summary>
internal class RegisterIdentityRule : ActionRule<RegisterIdentityAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) => transaction switch
    {
        { Sender.Method: DidMethod.Vivim } => new(RefusalReason.Malformed, "a registration is sent by a did:key"),
        _ when terms.Parameters.RegistrationWorkBits > 0 =>
            new(RefusalReason.RegistrationUnpaid, "this chain asks for an invitation or work: send a paid_registration"),
        _ => null,
    };

    public override void Charge(Transaction transaction, BlockEffects block)
    {
        var window = block.Window;
        var before = RegistrationCount.Read(block.State);
        block.State.Set(StateKey.Registrations, new RegistrationCount(window, before.Window == window ? before.Count + 1 : 1).ToBytes());
    }

    protected override ReceiptCode Execute(RegisterIdentityAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var identityKey = StateKey.Identity(action.Identity);
        var signingKeyKey = StateKey.SigningKey(action.SigningKey);
        if (state.Get(identityKey) is not null) return ReceiptCode.IdentityExists;
        if (state.Get(signingKeyKey) is not null) return ReceiptCode.KeyInUse;
        state.Set(identityKey, new IdentityRecord(action.SigningKey, action.RotationKeys, block.Height).ToBytes());
        block.RememberSlot();
        state.Set(signingKeyKey, action.Identity.Identifier.ToArray());
        block.Emit(LedgerEventType.IdentityRegistered, action.Identity, transaction.Sender, transaction.Id);
        if (block.Rules.AllowsTokens) MoveBalance(action.Identity, transaction, block);
        return ReceiptCode.Ok;
    }

    /// <summary>A did:key can receive tokens before it registers, and spends them as the person.</summary>
    private static void MoveBalance(in Did person, Transaction transaction, BlockEffects block)
    {
        var balance = block.State.GetBalance(transaction.Sender);
        if (balance == 0) return;
        block.State.Debit(transaction.Sender, balance);
        block.State.Credit(person, balance);
        block.Emit(LedgerEventType.Transferred, transaction.Sender, person, transaction.Id, new(default, balance, 0));
    }
}
