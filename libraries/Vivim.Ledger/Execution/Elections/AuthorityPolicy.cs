using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The validators and their powers are what the authorities have decided.</summary>
internal sealed class AuthorityPolicy : IVotingPowerPolicy
{
    public IReadOnlyList<Validator> Elect(IStateReader state, ValidatorSet present, GovernanceParameters parameters) =>
        [.. present.List()];
}
