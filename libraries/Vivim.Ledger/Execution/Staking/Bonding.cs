using Vivim.Ledger.State;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>Moves shares between a candidate's pool and a holder, and keeps the index of candidates in step.</summary>
internal static class Bonding
{
    /// <summary>Buys shares. The caller takes the tokens from somewhere.</summary>
    /// <param name="held">The holder's shares afterwards.</param>
    public static ReceiptCode Buy(
        WriteSet state, Candidate candidate, in Did holder, ulong amount, GovernanceParameters parameters, out ulong held)
    {
        held = 0;
        if (candidate.Pool.IsWorthless) return ReceiptCode.PoolEmpty;
        var shares = candidate.Pool.GetShares(amount);
        if (shares == 0) return ReceiptCode.StakeTooLow;
        if (shares + candidate.Pool.Shares > TokenAmount.MaxSupply) return ReceiptCode.PoolClosed;

        var holdings = Holdings.Read(state, holder);
        held = holdings.GetShares(candidate.Key) + (ulong)shares;
        var grown = candidate with { Pool = candidate.Pool.Add(amount, (ulong)shares) };
        if (holder == candidate.Operator && held >= parameters.MinSelfStake)
        {
            if (!CandidateIndex.TryAdd(state, candidate.Key)) return ReceiptCode.TooManyCandidates;
            grown = grown with { IsListed = true };
        }

        return Store(state, grown, holder, holdings.WithShares(candidate.Key, held), parameters);
    }

    /// <summary>Writes a candidate and a holder's shares, which the caller has changed alike.</summary>
    public static ReceiptCode Store(
        WriteSet state, Candidate candidate, in Did holder, Holdings holdings, GovernanceParameters parameters)
    {
        if (holdings.IsOverLimit) return ReceiptCode.TooManyDelegations;
        holdings.Write(state, holder);
        if (holder == candidate.Operator)
        {
            var own = holdings.GetShares(candidate.Key);
            candidate =
                candidate with { OwnShares = own, IsListed = candidate.IsListed && own >= parameters.MinSelfStake };
            if (!candidate.IsListed) CandidateIndex.Remove(state, candidate.Key);
        }

        candidate.Write(state);
        return ReceiptCode.Ok;
    }
}
