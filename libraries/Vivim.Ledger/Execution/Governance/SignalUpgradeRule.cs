using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>A validator says that its nodes have the next rules-version.</summary>
internal sealed class SignalUpgradeRule : TokenRule<SignalUpgradeAction>
{
    protected override ReceiptCode Execute(SignalUpgradeAction action, Transaction transaction, BlockEffects block)
    {
        if (action.Version != block.Rules.Version + 1) return ReceiptCode.UpgradeImpossible;
        var validator = transaction.Sender;
        block.State.Set(GovernanceKey.Signal(validator.Key), new CanonicalWriter(4).U32(action.Version).ToArray());
        block.Emit(LedgerEventType.UpgradeSignalled, validator, validator, transaction.Id, new(default, action.Version, 0));
        return ReceiptCode.Ok;
    }
}
