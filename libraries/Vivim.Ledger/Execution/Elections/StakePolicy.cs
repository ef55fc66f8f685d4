using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The eligible candidates with the most stake are the validators. Their stake is their power.</summary>
/// <param name="signers">
/// If given, only these keys take a seat from each other. An absent candidate is elected beside them, so that it can sign.
/// </param>
internal sealed class StakePolicy(IReadOnlySet<PublicKey>? signers) : IVotingPowerPolicy
{
    public IReadOnlyList<Validator> Elect(IStateReader state, ValidatorSet present, GovernanceParameters parameters)
    {
        var ranked = CandidateIndex.ListEligible(state, parameters)
            .Where(candidate => candidate.Pool.Tokens >= parameters.PowerUnit)
            .OrderByDescending(candidate => candidate.Pool.Tokens)
            .ThenBy(candidate => candidate.Key)
            .Select(candidate => new Validator(candidate.Key, candidate.Pool.Tokens / parameters.PowerUnit))
            .ToList();
        var seats = (int)parameters.MaxValidators;
        var signing = ranked.Where(validator => signers?.Contains(validator.Key) == true);
        return [.. ranked.Take(seats).Union(signing.Take(seats))];
    }
}
