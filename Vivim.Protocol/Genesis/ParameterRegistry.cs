using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;
using static Vivim.Protocol.Governance.GovernanceParameters;
using Unit = Vivim.Protocol.V1.ParameterUnit;

namespace Vivim.Protocol.Genesis;

/// <summary>
/// Every parameter of rules-version 3, with its bounds. They are narrower than those of a genesis: within them, nodes
/// and clients with default settings keep working, and the validators can still vote on a correction.
/// </summary>
public static class ParameterRegistry
{
    /// <summary>The chain's own parameters, then those of governance, then those of stake and domains.</summary>
    public static IReadOnlyList<Parameter> All { get; } =
        [.. ListChainParameters(), .. ListGovernanceParameters(), .. ListStakeParameters()];

    /// <summary>Returns the parameter with exactly this name, or null.</summary>
    public static Parameter? Find(string name) => All.FirstOrDefault(parameter => parameter.Name == name);

    /// <summary>Returns what a parameter counts. An unknown name has no unit.</summary>
    public static Unit GetUnit(string name) => Find(name)?.Unit ?? Unit.Unspecified;

    /// <summary>Returns null if a proposal may ask for this value, otherwise a message.</summary>
    public static string? ValidateChange(string name, ulong value, GovernanceParameters governance) => Find(name) switch
    {
        null => $"there is no parameter {name}; see: vivim gov params",
        { IsFixed: true } => $"no proposal can change {name}",
        var parameter => parameter.Validate(value, governance),
    };

    /// <summary>Returns null if the parameters fit each other, otherwise a message.</summary>
    public static string? FindConflict(ParameterSet set) =>
        set.Chain.EmptyBlockIntervalMs < set.Chain.BlockIntervalMs
            ? "emptyBlockIntervalMs must be at least blockIntervalMs"
        : set.Governance.ExpeditedVotingMs > set.Governance.VotingMs ? "expeditedVotingMs must be at most votingMs"
        : set.Governance.VetoPpm > set.Governance.ThresholdPpm ? "vetoPpm must be at most thresholdPpm"
        : set.Governance.PowerUnit > set.Governance.MinSelfStake ? "powerUnit must be at most minSelfStake"
        : null;

    /// <summary>Returns null if a chain may begin with this allocation, otherwise a message.</summary>
    public static string? Validate(TokenAllocation allocation) =>
        Validate(allocation.Parameters) ?? allocation.ValidateAccounts();

    /// <summary>Returns null if a chain may begin with these parameters, otherwise a message.</summary>
    public static string? Validate(GovernanceParameters parameters)
    {
        var set = new ParameterSet(new ChainParameters(), parameters);
        var outOfBounds = All.Where(parameter => parameter.IsOfGovernance)
            .Select(parameter => parameter.Validate(parameter.Get(set), set.Governance))
            .FirstOrDefault(problem => problem is not null);
        return outOfBounds ?? FindConflict(set);
    }

    private static Parameter[] ListChainParameters() =>
    [
        OfChain("blockIntervalMs", Unit.Milliseconds, 250, 60_000, "The length of a slot on a busy chain",
            p => p.BlockIntervalMs, (p, value) => p with { BlockIntervalMs = value }),
        OfChain("emptyBlockIntervalMs", Unit.Milliseconds, 250, 120_000, "The time between blocks without work",
            p => p.EmptyBlockIntervalMs, (p, value) => p with { EmptyBlockIntervalMs = value }),
        OfChain("maxBlockBytes", Unit.Bytes, 65_536, 8 << 20, "The size of a block's transactions",
            p => p.MaxBlockBytes, (p, value) => p with { MaxBlockBytes = value }),
        OfChain("maxBlockTransactions", Unit.Count, 100, 100_000, "The transactions in a block",
            p => p.MaxBlockTransactions, (p, value) => p with { MaxBlockTransactions = value }),
        OfChain("maxTransactionBytes", Unit.Bytes, 512, 4_096, "The size of a transaction's body",
            p => p.MaxTransactionBytes, (p, value) => p with { MaxTransactionBytes = value }) with { IsFixed = true },
        OfChain("quotaActions", Unit.Count, 100, 1_000_000, "A sender's transactions in a window",
            p => p.QuotaActions, (p, value) => p with { QuotaActions = value }),
        OfChain("quotaWindowHeights", Unit.Count, 1, uint.MaxValue, "The slots of a window",
            p => p.QuotaWindowHeights, (p, value) => p with { QuotaWindowHeights = value }) with { IsFixed = true },
        OfChain("maxRegistrations", Unit.Count, 10, 1_000_000, "The chain's registrations in a window",
            p => p.MaxRegistrations, (p, value) => p with { MaxRegistrations = value }),
        OfChain("maxNonceAhead", Unit.Count, 256, 65_536, "How far ahead a pool accepts a nonce",
            p => p.MaxNonceAhead, (p, value) => p with { MaxNonceAhead = value }),
        OfChain("maxExpiryAhead", Unit.Count, 5_000, 1_000_000, "How many slots ahead a transaction may expire",
            p => p.MaxExpiryAhead, (p, value) => p with { MaxExpiryAhead = value }),
        OfChain("maxEvidenceAge", Unit.Count, 1_000, 1_000_000, "For how many slots a vote can be punished",
            p => p.MaxEvidenceAge, (p, value) => p with { MaxEvidenceAge = value }),
        OfChain("registrationWorkBits", Unit.Count, 0, 26, "The work for a registration; 0 makes it free",
            p => p.RegistrationWorkBits, (p, value) => p with { RegistrationWorkBits = value }),
    ];

    private static Parameter[] ListGovernanceParameters() =>
    [
        OfGovernance("epochHeights", Unit.Count, 2, 1_000_000, "The slots of an epoch",
            p => p.EpochHeights, (p, value) => p with { EpochHeights = value }) with { IsFixed = true },
        OfGovernance("minVotingMs", Unit.Milliseconds, 100, 30 * DayMs, "The floor of both voting times",
            p => p.MinVotingMs, (p, value) => p with { MinVotingMs = value }) with { IsFixed = true },
        OfGovernance("minTimelockMs", Unit.Milliseconds, 100, 30 * DayMs, "The floor of the timelock and other waits",
            p => p.MinTimelockMs, (p, value) => p with { MinTimelockMs = value }) with { IsFixed = true },
        OfGovernance("minFee", Unit.Tokens, 0, TokenAmount.UnitsPerViv, "The smallest fee of an action that spends",
            p => p.MinFee, (p, value) => p with { MinFee = value }),
        OfGovernance("minDeposit", Unit.Tokens, TokenAmount.UnitsPerViv, Million * TokenAmount.UnitsPerViv,
            "The smallest deposit of a proposal",
            p => p.MinDeposit, (p, value) => p with { MinDeposit = value }),
        OfGovernance("votingMs", Unit.Milliseconds, 0, 30 * DayMs, "How long a proposal is voted on",
            p => p.VotingMs, (p, value) => p with { VotingMs = value }, floor: p => p.MinVotingMs),
        OfGovernance("expeditedVotingMs", Unit.Milliseconds, 0, 30 * DayMs, "The voting time of the fast lane",
            p => p.ExpeditedVotingMs, (p, value) => p with { ExpeditedVotingMs = value }, floor: p => p.MinVotingMs),
        OfGovernance("timelockMs", Unit.Milliseconds, 0, 30 * DayMs, "How long a proposal waits after it has passed",
            p => p.TimelockMs, (p, value) => p with { TimelockMs = value }, floor: p => p.MinTimelockMs),
        OfGovernance("graceMs", Unit.Milliseconds, 0, 60 * DayMs, "How long after the timelock it can be executed",
            p => p.GraceMs, (p, value) => p with { GraceMs = value }, floor: p => p.MinTimelockMs),
        OfGovernance("quorumPpm", Unit.PartsPerMillion, 100_000, 800_000, "The share of the electorate that must vote",
            p => p.QuorumPpm, (p, value) => p with { QuorumPpm = value }),
        OfGovernance("thresholdPpm", Unit.PartsPerMillion, 500_000, 800_000, "The share of votes that yes must exceed",
            p => p.ThresholdPpm, (p, value) => p with { ThresholdPpm = value }),
        OfGovernance("vetoPpm", Unit.PartsPerMillion, 200_000, 500_000, "The share of votes that vetoes must exceed",
            p => p.VetoPpm, (p, value) => p with { VetoPpm = value }),
        OfGovernance("treasurySpendPpm", Unit.PartsPerMillion, 0, 500_000, "The share of the treasury for 30 days",
            p => p.TreasurySpendPpm, (p, value) => p with { TreasurySpendPpm = value }),
    ];

    private static Parameter[] ListStakeParameters() =>
    [
        OfGovernance("maxValidators", Unit.Count, 4, ValidatorSet.MaxValidators, "The validators that stake elects",
            p => p.MaxValidators, (p, value) => p with { MaxValidators = value }),
        OfGovernance("powerUnit", Unit.Tokens, TokenAmount.UnitsPerViv, Million * TokenAmount.UnitsPerViv,
            "The stake that gives a voting power of 1",
            p => p.PowerUnit, (p, value) => p with { PowerUnit = value }),
        OfGovernance("minSelfStake", Unit.Tokens, TokenAmount.UnitsPerViv, 1_000 * Million * TokenAmount.UnitsPerViv,
            "An operator's own stake in its candidate",
            p => p.MinSelfStake, (p, value) => p with { MinSelfStake = value }),
        OfGovernance("equivocationSlashPpm", Unit.PartsPerMillion, 0, Million, "The stake that a double signature costs",
            p => p.EquivocationSlashPpm, (p, value) => p with { EquivocationSlashPpm = value }),
        OfGovernance("minParticipationPpm", Unit.PartsPerMillion, 0, 900_000, "The blocks that a validator must sign",
            p => p.MinParticipationPpm, (p, value) => p with { MinParticipationPpm = value }),
        OfGovernance("unbondingMs", Unit.Milliseconds, 0, 60 * DayMs, "How long unbonding takes at least",
            p => p.UnbondingMs, (p, value) => p with { UnbondingMs = value }, floor: p => p.MinTimelockMs),
        OfGovernance("issuancePpb", Unit.Count, 0, 10_000, "New tokens in an epoch, per billion of the supply",
            p => p.IssuancePpb, (p, value) => p with { IssuancePpb = value }),
        OfGovernance("treasurySharePpm", Unit.PartsPerMillion, 0, 500_000, "The treasury's share of new tokens",
            p => p.TreasurySharePpm, (p, value) => p with { TreasurySharePpm = value }),
        OfGovernance("attestationMs", Unit.Milliseconds, 0, 30 * DayMs, "How long a check of a domain counts",
            p => p.AttestationMs, (p, value) => p with { AttestationMs = value }, floor: p => p.MinTimelockMs),
    ];

    private static Parameter OfChain(
        string name,
        Unit unit,
        uint min,
        uint max,
        string description,
        Func<ChainParameters, uint> get,
        Func<ChainParameters, uint, ChainParameters> set) => new(name, unit, min, max, description)
        {
            Get = all => get(all.Chain),
            Set = (all, value) => all with { Chain = set(all.Chain, checked((uint)value)) },
        };

    private static Parameter OfGovernance(
        string name,
        Unit unit,
        ulong min,
        ulong max,
        string description,
        Func<GovernanceParameters, ulong> get,
        Func<GovernanceParameters, ulong, GovernanceParameters> set,
        Func<GovernanceParameters, ulong>? floor = null) => new(name, unit, min, max, description)
        {
            Get = all => get(all.Governance),
            Set = (all, value) => all with { Governance = set(all.Governance, value) },
            IsOfGovernance = true,
            Floor = floor,
        };
}
