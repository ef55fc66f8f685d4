using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>The sender sells shares. Their tokens enter the unbonding pool of this epoch.</summary>
internal sealed class UndelegateRule : TokenRule<UndelegateAction>
{
    protected override ReceiptCode Execute(UndelegateAction action, Transaction transaction, BlockEffects block)
    {
        var sender = transaction.Sender;
        if (Candidate.Read(block.State, action.Validator) is not { } candidate) return ReceiptCode.CandidateUnknown;
        var pool = candidate.Pool;
        var holdings = Holdings.Read(block.State, sender);
        var held = holdings.GetShares(action.Validator);
        if (held == 0) return ReceiptCode.NotEnoughStake;
        var worth = pool.GetValue(held);
        if (action.Amount > worth) return pool.IsWorthless ? ReceiptCode.PoolEmpty : ReceiptCode.NotEnoughStake;
        var shares = action.Amount == 0 || action.Amount == worth ? held : (ulong)pool.GetShares(action.Amount);
        var amount = pool.GetValue(shares);
        if (amount == 0 && shares != held) return ReceiptCode.StakeTooLow;

        holdings = Unbond(holdings.WithShares(action.Validator, held - shares), action.Validator, amount, block);
        var detail = new EventDetail(default, amount, held - shares);
        block.Emit(LedgerEventType.Undelegated, sender, Did.OfKey(action.Validator), transaction.Id, detail);
        var shrunk = candidate with { Pool = pool.Remove(amount, shares) };
        return Bonding.Store(block.State, shrunk, sender, holdings, block.AllParameters.Governance);
    }

    /// <summary>
    /// A slash that empties an unbonding pool empties the candidate's too, so no amount meets a worthless one.
    /// </summary>
    private static Holdings Unbond(Holdings holdings, PublicKey validator, ulong amount, BlockEffects block)
    {
        if (amount == 0) return holdings;
        var pool = Unbonding.Read(block.State, validator, block.Epoch);
        var shares = checked((ulong)pool.GetShares(amount));
        Unbonding.Write(block.State, validator, block.Epoch, pool.Add(amount, shares));
        var releaseMs = block.TimeMs + (long)block.AllParameters.Governance.UnbondingMs;
        return shares == 0 ? holdings : holdings.WithClaim(new UnbondingClaim(validator, block.Epoch, shares, releaseMs));
    }
}
