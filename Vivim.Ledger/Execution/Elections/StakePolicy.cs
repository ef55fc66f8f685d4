using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The eligible candidates with the most stake are the validators. Their stake is their power.</summary>
internal sealed class StakePolicy : IVotingPowerPolicy
{
    public IReadOnlyList<Validator> Elect(IStateReader state, ValidatorSet present, GovernanceParameters parameters) =>
    [
        .. CandidateIndex.ListEligible(state, parameters)
            .Where(candidate => candidate.Pool.Tokens >= parameters.PowerUnit)
            .OrderByDescending(candidate => candidate.Pool.Tokens)
            .ThenBy(candidate => candidate.Key)
            .Take((int)parameters.MaxValidators)
            .Select(candidate => new Validator(candidate.Key, candidate.Pool.Tokens / parameters.PowerUnit)),
    ];
}
