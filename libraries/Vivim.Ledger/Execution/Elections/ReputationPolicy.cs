using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The authorities choose the validators, and each one's conduct gives it a power of 1 to 100.</summary>
internal sealed class ReputationPolicy : IVotingPowerPolicy
{
    private const ulong MaxPower = 100;

    /// <summary>Lowers the largest powers until no validator alone can stop the chain. That takes four members.</summary>
    internal static IReadOnlyList<Validator> Cap(IReadOnlyList<Validator> validators)
    {
        if (validators.Count < Punishment.MinActive) return validators;
        var cap = validators.Max(validator => validator.Power);
        while (3 * cap >= SumCapped()) cap = (SumCapped() - 1) / 3;
        return [.. validators.Select(validator => validator with { Power = Math.Min(validator.Power, cap) })];

        ulong SumCapped() => validators.Aggregate(0UL, (sum, validator) => sum + Math.Min(validator.Power, cap));
    }

    public IReadOnlyList<Validator> Elect(IStateReader state, ValidatorSet present, GovernanceParameters parameters)
    {
        var records = Participation.Read(state);
        return Cap([.. present.List().Select(validator => validator with { Power = GetPower(validator) })]);

        ulong GetPower(Validator validator) => state.IsPunished(validator.Key)
            ? 1
            : 1 + Ratio.TakePpm(MaxPower - 1, records.GetValueOrDefault(validator.Key).Conduct);
    }
}
