using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>
/// The authorities decide from which height on the next rules-version is in force. This program need not have that version.
/// </summary>
internal sealed class ActivateRulesRule : ActionRule<ActivateRulesAction>
{
    /// <summary>
    /// The last block of the old rules writes the new version and nothing else, so that an older program executes it alike.
    /// </summary>
    public static void Finish(BlockEffects block)
    {
        if (ExecutionRules.NextActivation(block.State) != block.Height + 1) return;
        block.State.Set(StateKey.RulesVersion, new CanonicalWriter(4).U32(block.Rules.Version + 1).ToArray());
        block.State.Set(StateKey.Activation, null);
    }

    protected override ReceiptCode Execute(ActivateRulesAction action, Transaction transaction, BlockEffects block)
    {
        if (action.Version != block.Rules.Version + 1 || action.Height < block.Height + 2) return ReceiptCode.ActivationImpossible;
        var agreed = new CanonicalWriter(12).U32(action.Version).U64(action.Height).ToArray();
        var detail = new EventDetail(default, action.Version, action.Height);
        block.State.Set(StateKey.ActivationBy(transaction.Sender.Key), agreed);
        block.Emit(LedgerEventType.RulesApproved, transaction.Sender, transaction.Sender, transaction.Id, detail);

        var power = Enumerable.Range(0, block.Authorities.Count).Select(i => block.Authorities[i])
            .Where(authority => block.State.Get(StateKey.ActivationBy(authority.Key)).AsSpan().SequenceEqual(agreed))
            .Aggregate(0UL, (sum, authority) => sum + authority.Power);
        if (!block.Authorities.IsQuorum(power) || ExecutionRules.NextActivation(block.State) == action.Height) return ReceiptCode.Ok;
        block.State.Set(StateKey.Activation, new CanonicalWriter(8).U64(action.Height).ToArray());
        block.Emit(LedgerEventType.RulesScheduled, transaction.Sender, transaction.Sender, transaction.Id, detail);
        return ReceiptCode.Ok;
    }
}
