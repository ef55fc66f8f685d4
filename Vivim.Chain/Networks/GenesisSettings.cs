using Vivim.Ledger.Execution;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Storage.Networks;

namespace Vivim.Chain.Networks;

/// <summary>What the genesis of a mined chain takes from the settings.</summary>
/// <param name="Duty">The share of one core for which the first target is measured.</param>
internal sealed record WorkSettings(uint FinalityDepth, ulong Subsidy, double Duty)
{
    public WorkParameters Calibrate(uint intervalMs, TimeProvider clock) =>
        HashRate.Calibrate(intervalMs, Duty, clock) with { FinalityDepth = FinalityDepth, Subsidy = Subsidy };
}

/// <summary>How a genesis is written at the first start.</summary>
internal sealed record GenesisSettings(string ChainId, int Validators, ChainParameters Parameters)
{
    private const ulong ValidatorUnits = 1_000_000 * TokenAmount.UnitsPerViv;
    private const ulong TreasuryUnits = 9_000_000 * TokenAmount.UnitsPerViv;

    /// <summary>The newest that the node knows.</summary>
    public uint RulesVersion { get; init; } = ExecutionRules.Newest;

    /// <summary>Null for a genesis without tokens.</summary>
    public GovernanceParameters? Governance { get; init; }

    /// <summary>As a genesis names it.</summary>
    public string VotingPower { get; init; } = GenesisFile.ProofOfAuthority;

    /// <summary>Null unless the chain is to be mined.</summary>
    public WorkSettings? Work { get; init; }

    /// <summary>Returns null if the parameters give a valid genesis, otherwise a message.</summary>
    public string? Validate()
    {
        if (Parameters.Problem() is { } problem) return problem;
        if (Governance is null) return null;
        if (ParameterRegistry.Validate(Governance) is { } invalid) return invalid;
        if (Governance.MinDeposit + Governance.MinFee > ValidatorUnits) return "a validator must be able to pay minDeposit";
        var isAffordable = VotingPower != GenesisFile.ProofOfStake || (ulong)Validators * Governance.MinSelfStake <= TreasuryUnits;
        return isAffordable ? null : "the treasury must hold minSelfStake for each validator";
    }

    /// <summary>The validators get the tokens, because theirs are the only keys that can act before anybody registers.</summary>
    public TokenAllocation? Allocate(IEnumerable<PublicKey> validators) => Governance is null ? null : new TokenAllocation
    {
        Treasury = TreasuryUnits,
        Accounts = [.. validators.Select(key => new AllocatedAccount(Did.OfKey(key).ToString(), ValidatorUnits))],
        Parameters = Governance,
    };
}
