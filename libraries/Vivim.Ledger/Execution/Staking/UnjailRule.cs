using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>
/// A validator or its operator ends a jailing. It returns to the set by an election, or by the authorities.
/// </summary>
internal sealed class UnjailRule : TokenRule<UnjailAction>
{
    protected override ReceiptCode Execute(UnjailAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var sender = transaction.Sender;
        var validator = action.Validator;
        if (sender != Did.OfKey(validator) && sender != Candidate.Read(state, validator)?.Operator)
        {
            return ReceiptCode.NotTheOperator;
        }

        if (state.IsTombstoned(validator)) return ReceiptCode.Tombstoned;
        if (state.GetJailHeight(validator) is not { } jailed) return ReceiptCode.NotJailed;
        if (Escrow.Read(state, validator) is not null) return ReceiptCode.SlashPending;
        if (block.AllParameters.Governance.GetEpoch(Pace.RecallSlot(state, jailed)) == block.Epoch) return ReceiptCode.StillJailed;
        Jail.Leave(validator, sender, transaction.Id, block);
        return ReceiptCode.Ok;
    }
}
