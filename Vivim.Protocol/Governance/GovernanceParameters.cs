using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Governance;

/// <summary>The parameters of tokens, proposals and stake. The defaults suit a public chain.</summary>
public sealed record GovernanceParameters
{
    /// <summary>The whole of a share that is given in parts per million.</summary>
    public const ulong Million = 1_000_000;

    internal const ulong SecondMs = 1_000;
    internal const ulong HourMs = 3_600 * SecondMs;
    internal const ulong DayMs = 24 * HourMs;

    /// <summary>Short times for trials: a proposal takes effect within a minute.</summary>
    public static GovernanceParameters Development { get; } = new()
    {
        EpochHeights = 20,
        MinVotingMs = SecondMs,
        MinTimelockMs = SecondMs,
        MinDeposit = 10 * TokenAmount.UnitsPerViv,
        VotingMs = 30 * SecondMs,
        ExpeditedVotingMs = 5 * SecondMs,
        TimelockMs = 15 * SecondMs,
        GraceMs = 600 * SecondMs,
        UnbondingMs = 60 * SecondMs,
    };

    /// <summary>The length of an epoch, in slots. No proposal can change it.</summary>
    public ulong EpochHeights { get; init; } = 600;

    /// <summary>The floor of both voting times. No proposal can change it.</summary>
    public ulong MinVotingMs { get; init; } = 12 * HourMs;

    /// <summary>The floor of the timelock, the grace period, unbonding and attestations. No proposal can change it.</summary>
    public ulong MinTimelockMs { get; init; } = 12 * HourMs;

    /// <summary>The smallest fee of an action that takes tokens from its sender, in units. All others stay free.</summary>
    public ulong MinFee { get; init; }

    /// <summary>The smallest deposit while fewer than 8 proposals are open, in units.</summary>
    public ulong MinDeposit { get; init; } = 100 * TokenAmount.UnitsPerViv;

    /// <summary>How long a proposal is voted on.</summary>
    public ulong VotingMs { get; init; } = 7 * DayMs;

    /// <summary>How long a proposal in the fast lane is voted on at least.</summary>
    public ulong ExpeditedVotingMs { get; init; } = DayMs;

    /// <summary>How long a proposal that has passed waits for its execution.</summary>
    public ulong TimelockMs { get; init; } = 2 * DayMs;

    /// <summary>How long after the timelock a proposal can still be executed.</summary>
    public ulong GraceMs { get; init; } = 14 * DayMs;

    /// <summary>The share of the electorate that must vote.</summary>
    public ulong QuorumPpm { get; init; } = 334_000;

    /// <summary>The share of the votes, without abstentions, that yes must exceed.</summary>
    public ulong ThresholdPpm { get; init; } = 500_000;

    /// <summary>The share of all votes that vetoes must exceed to take the deposit.</summary>
    public ulong VetoPpm { get; init; } = 334_000;

    /// <summary>The share of the treasury that proposals may spend in 30 days.</summary>
    public ulong TreasurySpendPpm { get; init; } = 100_000;

    /// <summary>The most validators that an election by stake chooses.</summary>
    public ulong MaxValidators { get; init; } = 100;

    /// <summary>The units of stake that give a voting power of 1.</summary>
    public ulong PowerUnit { get; init; } = TokenAmount.UnitsPerViv;

    /// <summary>The shares that an operator must hold in its own candidate. A new pool's share costs one unit.</summary>
    public ulong MinSelfStake { get; init; } = 1_000 * TokenAmount.UnitsPerViv;

    /// <summary>The share of its stake that a double signature costs a validator.</summary>
    public ulong EquivocationSlashPpm { get; init; } = 50_000;

    /// <summary>The share of the blocks that a validator must sign under stake, or it is jailed.</summary>
    public ulong MinParticipationPpm { get; init; } = 500_000;

    /// <summary>How long unbonding takes at least. It also outlasts the evidence.</summary>
    public ulong UnbondingMs { get; init; } = 14 * DayMs;

    /// <summary>By how much each epoch grows the supply under stake, in parts per billion.</summary>
    public ulong IssuancePpb { get; init; }

    /// <summary>The treasury's share of the issuance.</summary>
    public ulong TreasurySharePpm { get; init; } = 100_000;

    /// <summary>How long a validator's attestation of a domain counts.</summary>
    public ulong AttestationMs { get; init; } = 2 * DayMs;

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is truncated.</exception>
    public static GovernanceParameters Decode(ref CanonicalReader reader) => new()
    {
        EpochHeights = reader.U64(),
        MinVotingMs = reader.U64(),
        MinTimelockMs = reader.U64(),
        MinFee = reader.U64(),
        MinDeposit = reader.U64(),
        VotingMs = reader.U64(),
        ExpeditedVotingMs = reader.U64(),
        TimelockMs = reader.U64(),
        GraceMs = reader.U64(),
        QuorumPpm = reader.U64(),
        ThresholdPpm = reader.U64(),
        VetoPpm = reader.U64(),
        TreasurySpendPpm = reader.U64(),
        MaxValidators = reader.U64(),
        PowerUnit = reader.U64(),
        MinSelfStake = reader.U64(),
        EquivocationSlashPpm = reader.U64(),
        MinParticipationPpm = reader.U64(),
        UnbondingMs = reader.U64(),
        IssuancePpb = reader.U64(),
        TreasurySharePpm = reader.U64(),
        AttestationMs = reader.U64(),
    };

    /// <summary>Returns the epoch of a slot. Slot 1 begins epoch 0.</summary>
    public ulong GetEpoch(ulong slot) => (slot - 1) / EpochHeights;

    /// <summary>Returns the first slot of an epoch.</summary>
    public ulong GetFirstSlot(ulong epoch) => (epoch * EpochHeights) + 1;

    /// <summary>Returns the last slot of an epoch, whose last block holds the election.</summary>
    public ulong GetLastSlot(ulong epoch) => (epoch + 1) * EpochHeights;

    /// <summary>Writes the form that the state holds, and that the genesis hash covers.</summary>
    public void Encode(CanonicalWriter writer) => writer
        .U64(EpochHeights).U64(MinVotingMs).U64(MinTimelockMs)
        .U64(MinFee).U64(MinDeposit)
        .U64(VotingMs).U64(ExpeditedVotingMs).U64(TimelockMs).U64(GraceMs)
        .U64(QuorumPpm).U64(ThresholdPpm).U64(VetoPpm).U64(TreasurySpendPpm)
        .U64(MaxValidators).U64(PowerUnit).U64(MinSelfStake).U64(EquivocationSlashPpm).U64(MinParticipationPpm)
        .U64(UnbondingMs).U64(IssuancePpb).U64(TreasurySharePpm).U64(AttestationMs);

    internal static GovernanceParameters FromMessage(V1.GovernanceTerms terms) => new()
    {
        EpochHeights = terms.EpochHeights,
        MinVotingMs = terms.MinVotingMs,
        MinTimelockMs = terms.MinTimelockMs,
        MinFee = terms.MinFee,
        MinDeposit = terms.MinDeposit,
        VotingMs = terms.VotingMs,
        ExpeditedVotingMs = terms.ExpeditedVotingMs,
        TimelockMs = terms.TimelockMs,
        GraceMs = terms.GraceMs,
        QuorumPpm = terms.QuorumPpm,
        ThresholdPpm = terms.ThresholdPpm,
        VetoPpm = terms.VetoPpm,
        TreasurySpendPpm = terms.TreasurySpendPpm,
        MaxValidators = terms.MaxValidators,
        PowerUnit = terms.PowerUnit,
        MinSelfStake = terms.MinSelfStake,
        EquivocationSlashPpm = terms.EquivocationSlashPpm,
        MinParticipationPpm = terms.MinParticipationPpm,
        UnbondingMs = terms.UnbondingMs,
        IssuancePpb = terms.IssuancePpb,
        TreasurySharePpm = terms.TreasurySharePpm,
        AttestationMs = terms.AttestationMs,
    };

    internal V1.GovernanceTerms ToMessage() => new()
    {
        EpochHeights = EpochHeights,
        MinVotingMs = MinVotingMs,
        MinTimelockMs = MinTimelockMs,
        MinFee = MinFee,
        MinDeposit = MinDeposit,
        VotingMs = VotingMs,
        ExpeditedVotingMs = ExpeditedVotingMs,
        TimelockMs = TimelockMs,
        GraceMs = GraceMs,
        QuorumPpm = QuorumPpm,
        ThresholdPpm = ThresholdPpm,
        VetoPpm = VetoPpm,
        TreasurySpendPpm = TreasurySpendPpm,
        MaxValidators = MaxValidators,
        PowerUnit = PowerUnit,
        MinSelfStake = MinSelfStake,
        EquivocationSlashPpm = EquivocationSlashPpm,
        MinParticipationPpm = MinParticipationPpm,
        UnbondingMs = UnbondingMs,
        IssuancePpb = IssuancePpb,
        TreasurySharePpm = TreasurySharePpm,
        AttestationMs = AttestationMs,
    };
}
