using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>
/// A person deletes their account. The keys stay in the state, so that <see cref="KeyOperationRule"/> can undo it,
/// and so that nobody registers the DID again.
/// </summary>
internal sealed class DeleteAccountRule : ActionRule<DeleteAccountAction>
{
    protected override ReceiptCode Execute(DeleteAccountAction action, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        var deletion = new DeletionRecord(block.Height, block.TimeMs);
        block.State.Set(SocialKey.Deletion(person), deletion.ToBytes());
        KeyOperationRule.RemoveDevicesAndEndpoints(block.State, person);
        block.Emit(LedgerEventType.AccountDeleted, person, person, transaction.Id, new(default, (ulong)deletion.OpenUntilMs, 0));
        return ReceiptCode.Ok;
    }
}
