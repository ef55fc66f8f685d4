using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>The sender offers a key for election, with that key's consent and its own first stake.</summary>
internal sealed class RegisterCandidateRule : TokenRule<RegisterCandidateAction>
{
    protected override ReceiptCode Execute(RegisterCandidateAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var parameters = block.AllParameters.Governance;
        if (!HasConsent(action, transaction)) return ReceiptCode.NoConsent;
        if (state.IsTombstoned(action.Validator)) return ReceiptCode.Tombstoned;
        if (Candidate.Read(state, action.Validator) is not null) return ReceiptCode.CandidateExists;
        if (Escrow.Read(state, action.Validator) is not null) return ReceiptCode.SlashPending;
        if (action.CommissionPpm > Candidate.MaxCommissionPpm) return ReceiptCode.CommissionTooHigh;
        if (action.Amount < parameters.MinSelfStake) return ReceiptCode.StakeTooLow;

        var detail = new EventDetail(default, action.CommissionPpm, 0);
        block.Emit(
            LedgerEventType.CandidateRegistered, transaction.Sender, Did.OfKey(action.Validator), transaction.Id, detail);
        var candidate = new Candidate(
            action.Validator, transaction.Sender, Pool: default, OwnShares: 0, action.CommissionPpm, block.Epoch);
        return DelegateRule.Bond(candidate, action.Amount, transaction, block);
    }

    private static bool HasConsent(RegisterCandidateAction action, Transaction transaction) =>
        action.Consent is { } consent
            ? KeyEndorsement.Operator.Verifies(consent, action.Validator, transaction.Sender, transaction.ChainId)
            : transaction.Sender == Did.OfKey(action.Validator);
}
