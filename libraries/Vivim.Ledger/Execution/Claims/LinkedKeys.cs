using Vivim.Ledger.Execution.Actions;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Claims;

/// <summary>The keys that a person has shown to hold. They get no rights.</summary>
public static class LinkedKeys
{
    internal const int MaxCount = 8;

    /// <summary>Lists them, oldest first.</summary>
    public static List<PublicKey> Read(IStateReader state, in Did person) => state.ReadKeys(ClaimKey.Links(person));
}

/// <summary>
/// The person signs for the key, and the key for the person. Every node checks both, so nobody attests.
/// </summary>
internal sealed class LinkKeyRule : ActionRule<LinkKeyAction>
{
    protected override ReceiptCode Execute(LinkKeyAction action, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        var keys = LinkedKeys.Read(block.State, person);
        if (keys.Contains(action.Key)) return ReceiptCode.AlreadyLinked;
        if (keys.Count == LinkedKeys.MaxCount) return ReceiptCode.TooManyLinks;
        if (!KeyEndorsement.Link.Verifies(action.Signature, action.Key, person, transaction.ChainId))
        {
            return ReceiptCode.NoConsent;
        }

        block.State.WriteKeys(ClaimKey.Links(person), [.. keys, action.Key]);
        block.Emit(LedgerEventType.KeyLinked, person, Did.OfKey(action.Key), transaction.Id);
        return ReceiptCode.Ok;
    }
}

/// <summary>A person removes a linked key.</summary>
internal sealed class UnlinkKeyRule : ActionRule<UnlinkKeyAction>
{
    protected override ReceiptCode Execute(UnlinkKeyAction action, Transaction transaction, BlockEffects block)
    {
        var person = transaction.Sender;
        var keys = LinkedKeys.Read(block.State, person);
        if (!keys.Remove(action.Key)) return ReceiptCode.LinkUnknown;
        block.State.WriteKeys(ClaimKey.Links(person), keys);
        block.Emit(LedgerEventType.KeyUnlinked, person, Did.OfKey(action.Key), transaction.Id);
        return ReceiptCode.Ok;
    }
}
