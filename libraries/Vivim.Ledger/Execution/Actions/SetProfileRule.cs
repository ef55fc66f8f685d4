using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person replaces their profile.</summary>
internal sealed class SetProfileRule : ActionRule<SetProfileAction>
{
    protected override ReceiptCode Execute(SetProfileAction action, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        block.State.Set(SocialKey.Profile(person), new Revision(action.Files, transaction.Nonce, block.Height).ToBytes());
        block.Emit(LedgerEventType.ProfileSet, person, person, transaction.Id);
        return ReceiptCode.Ok;
    }
}
