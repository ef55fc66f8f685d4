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
internal static class GenesisPolicy
{
    /// <summary>Writes the policy of a valid genesis, whose tokens the state has already.</summary>
    public static void Write(WriteSet state, GenesisFile genesis, GovernanceParameters parameters)
    {
        if (genesis.VotingPower == GenesisFile.ProofOfAuthority) return;
        var policy = genesis.VotingPower == GenesisFile.ProofOfStake ? VotingPower.Stake : VotingPower.Reputation;
        new PolicyRecord(policy, SinceHeight: 1).Write(state);
        if (policy != VotingPower.Stake) return;

        // The treasury pays, because a draft names its accounts before the validators' keys are known.
        foreach (var (key, power) in genesis.ValidatorSet.List())
        {
            var stake = checked(power * parameters.MinSelfStake);
            var treasury = state.GetTreasury();
            (treasury with { Balance = checked(treasury.Balance - stake) }).Write(state);
            var candidate = new Candidate(
                key, Did.OfKey(key), Pool: default, OwnShares: 0, CommissionPpm: 0, CommissionEpoch: 0);
            if (Bonding.Buy(state, candidate, candidate.Operator, stake, parameters, out _) != ReceiptCode.Ok)
            {
                throw new BrokenInvariantException("the validators of a genesis can be candidates");
            }
        }
    }
}
