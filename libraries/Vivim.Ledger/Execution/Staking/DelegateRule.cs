using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>The sender buys shares in a candidate's pool.</summary>
internal sealed class DelegateRule : TokenRule<DelegateAction>
{
    /// <summary>Bonds tokens of the sender. Inclusion has made sure that it has them.</summary>
    internal static ReceiptCode Bond(Candidate candidate, ulong amount, Transaction transaction, BlockEffects block)
    {
        var sender = transaction.Sender;
        var code = Bonding.Buy(block.State, candidate, sender, amount, block.AllParameters.Governance, out var held);
        if (code != ReceiptCode.Ok) return code;
        block.State.Debit(sender, amount);
        block.Emit(
            LedgerEventType.Delegated, sender, Did.OfKey(candidate.Key), transaction.Id, new(default, amount, held));
        return ReceiptCode.Ok;
    }

    protected override ReceiptCode Execute(DelegateAction action, Transaction transaction, BlockEffects block)
    {
        if (Candidate.Read(block.State, action.Validator) is not { } candidate) return ReceiptCode.CandidateUnknown;
        if (candidate.Pool.IsWorthless) return ReceiptCode.PoolEmpty;
        if (block.State.IsTombstoned(action.Validator)) return ReceiptCode.Tombstoned;

        // New shares would take a part of what an appeal returns to the old ones.
        if (Escrow.Read(block.State, action.Validator) is not null) return ReceiptCode.SlashPending;

        // With few shares, rewards could make one so dear that rounding would cost a delegator much.
        var isOpen = candidate.IsFunded(block.AllParameters.Governance) || transaction.Sender == candidate.Operator;
        if (!isOpen) return ReceiptCode.PoolClosed;
        return Bond(candidate, action.Amount, transaction, block);
    }
}
