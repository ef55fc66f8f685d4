using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>Two persons become friends when one sends the consent that the other has signed.</summary>
internal sealed class BefriendRule : ActionRule<BefriendAction>
{
    protected override ReceiptCode Execute(BefriendAction action, Transaction transaction, BlockEffects block)
    {
        if (action.Consent is not { } consent)
        {
            return ChangeFriendshipRule.Change(action.Requester, Protocol.V1.FriendshipStep.Accept, transaction, block);
        }

        if (consent.Addressee != transaction.Sender || !consent.IsSigned(transaction.ChainId)) return ReceiptCode.NoRequest;
        var values = Array.ConvertAll(ConsentCore.ListKeys(consent), key => block.State.Get(key));
        var code = ConsentCore.Judge(consent, values, block.Height, block.TimeMs);
        if (code != ReceiptCode.Ok) return code;

        var since = block.Emit(LedgerEventType.FriendAccepted, consent.Addressee, consent.Requester, transaction.Id).Cursor;
        var friendship = new FriendshipRecord(consent.Requester, IsAccepted: true, since);
        block.State.Set(SocialKey.Friendship(consent.Requester, consent.Addressee), friendship.ToBytes());
        return ReceiptCode.Ok;
    }
}
