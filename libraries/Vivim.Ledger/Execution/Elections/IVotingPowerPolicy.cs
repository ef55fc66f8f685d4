using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>A source of voting power. It is pure: it reads committed state, and writes nothing.</summary>
public interface IVotingPowerPolicy
{
    /// <summary>Chooses the next epoch's validators. There may be too few for a set.</summary>
    /// <param name="present">The validators that would go on without an election.</param>
    IReadOnlyList<Validator> Elect(IStateReader state, ValidatorSet present, GovernanceParameters parameters);
}
