using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using CandidateStatus = Vivim.Protocol.V1.CandidateStatus;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>
/// Makes an epoch's new tokens. A reward enters its pool as a whole, and so raises the price of every share.
/// </summary>
internal static class Issuance
{
    private const ulong Billion = 1_000_000_000;

    /// <summary>The treasury gets its share, and all that rounding and absent validators leave.</summary>
    public static void Pay(BlockEffects block)
    {
        var parameters = block.AllParameters.Governance;
        var treasury = block.State.GetTreasury();
        var issued = Math.Min(
            Ratio.Take(treasury.Supply, parameters.IssuancePpb, Billion), TokenAmount.MaxSupply - treasury.Supply);
        if (issued == 0) return;

        var rewards = issued - Ratio.TakePpm(issued, parameters.TreasurySharePpm);
        var records = Participation.Read(block.State);
        var left = issued;
        foreach (var (key, power) in block.Authorities.List())
        {
            var record = records.GetValueOrDefault(key);
            var full = Ratio.Take(rewards, power, block.Authorities.TotalPower);
            left -= Reward(key, record.HasSample ? Ratio.Take(full, record.Signed, record.Counted) : full, block);
        }

        (treasury with { Supply = treasury.Supply + issued, Balance = treasury.Balance + left }).Write(block.State);
    }

    /// <returns>What was paid.</returns>
    private static ulong Reward(PublicKey key, ulong amount, BlockEffects block)
    {
        var state = block.State;
        if (amount == 0 || Candidate.Read(state, key) is not { } candidate) return 0;
        if (CandidateIndex.GetStatus(state, key, candidate, block.AllParameters.Governance) != CandidateStatus.Eligible)
        {
            return 0;
        }

        var commission = Ratio.TakePpm(amount, candidate.CommissionPpm);
        var owner = state.Credit(candidate.Operator, commission);
        (candidate with { Pool = candidate.Pool.Add(amount - commission) }).Write(state);
        block.Emit(
            LedgerEventType.RewardsIssued, owner, Did.OfKey(key), default, new EventDetail(default, amount, commission));
        return amount;
    }
}
