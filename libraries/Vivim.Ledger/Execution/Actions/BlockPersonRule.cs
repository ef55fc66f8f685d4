using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person blocks another publicly, who then no longer follows them.</summary>
internal sealed class BlockPersonRule : ActionRule<BlockPersonAction>
{
    protected override ReceiptCode Execute(BlockPersonAction action, Transaction transaction, BlockEffects block)
    {
        var blocker = transaction.Sender;
        if (action.Person == blocker || !block.State.IsRegistered(action.Person)) return ReceiptCode.PersonUnknown;
        if (block.State.Blocks(blocker, action.Person)) return ReceiptCode.AlreadyBlocked;
        block.State.Set(SocialKey.Block(blocker, action.Person), new CanonicalWriter().U64(block.Height).ToArray());
        block.Emit(LedgerEventType.PersonBlocked, blocker, action.Person, transaction.Id);
        UnfollowRule.TryEnd(action.Person, blocker, transaction, block);
        return ReceiptCode.Ok;
    }
}
