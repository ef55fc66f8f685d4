using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The voting power that a chain begins with.</summary>
public static class GenesisPolicy
{
    /// <summary>
    /// Returns what a genesis under stake bonds for each unit of power. The aim is a tenth of the supply in all, so that a
    /// small holding does not outweigh the founders. It takes more than half of the treasury only to reach minSelfStake.
    /// </summary>
    public static ulong GetStakePerPower(GenesisFile genesis, TokenAllocation tokens)
    {
        var minimum = tokens.Parameters.MinSelfStake;
        if (genesis.Work is not null || !ExecutionRules.For(genesis.RulesVersion, height: 1).BondsShareOfSupply) return minimum;
        var total = Math.Min((ulong)(tokens.Supply / 10), tokens.Treasury / 2);
        return Math.Max(1, total / genesis.ValidatorSet.TotalPower / minimum) * minimum;
    }

    /// <summary>Writes the policy of a valid genesis, whose tokens the state has already.</summary>
    internal static void Write(WriteSet state, GenesisFile genesis, TokenAllocation tokens)
    {
        if (genesis.VotingPower == GenesisFile.ProofOfAuthority) return;
        var policy = genesis.VotingPower == GenesisFile.ProofOfStake ? VotingPower.Stake : VotingPower.Reputation;
        new PolicyRecord(policy, SinceHeight: 1).Write(state);
        if (policy != VotingPower.Stake) return;

        // The treasury pays, because a draft names its accounts before the validators' keys are known.
        var stakePerPower = GetStakePerPower(genesis, tokens);
        foreach (var (key, power) in genesis.ValidatorSet.List())
        {
            var stake = checked(power * stakePerPower);
            var treasury = state.GetTreasury();
            (treasury with { Balance = checked(treasury.Balance - stake) }).Write(state);
            var candidate = new Candidate(
                key, Did.OfKey(key), Pool: default, OwnShares: 0, CommissionPpm: 0, CommissionEpoch: 0);
            if (Bonding.Buy(state, candidate, candidate.Operator, stake, tokens.Parameters, out _) != ReceiptCode.Ok)
            {
                throw new BrokenInvariantException("the validators of a genesis can be candidates");
            }
        }
    }
}
