using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>An operator changes its commission. It rises slowly, so that delegators can leave in time.</summary>
internal sealed class SetCommissionRule : TokenRule<SetCommissionAction>
{
    private const ulong MaxRisePpm = 10_000;

    protected override ReceiptCode Execute(SetCommissionAction action, Transaction transaction, BlockEffects block)
    {
        if (Candidate.Read(block.State, action.Validator) is not { } candidate) return ReceiptCode.CandidateUnknown;
        if (candidate.Operator != transaction.Sender) return ReceiptCode.NotTheOperator;
        var allowedRise = block.Epoch > candidate.CommissionEpoch ? MaxRisePpm : 0;
        if (action.CommissionPpm > Math.Min(candidate.CommissionPpm + allowedRise, Candidate.MaxCommissionPpm))
        {
            return ReceiptCode.CommissionTooHigh;
        }

        var epoch = action.CommissionPpm > candidate.CommissionPpm ? block.Epoch : candidate.CommissionEpoch;
        (candidate with { CommissionPpm = action.CommissionPpm, CommissionEpoch = epoch }).Write(block.State);
        var detail = new EventDetail(default, action.CommissionPpm, 0);
        block.Emit(
            LedgerEventType.CommissionSet, transaction.Sender, Did.OfKey(action.Validator), transaction.Id, detail);
        return ReceiptCode.Ok;
    }
}
