using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution;

/// <summary>What the state itself says about how the next block is made and judged.</summary>
/// <param name="Schedule">The validators by height.</param>
public sealed record SystemState(uint RulesVersion, ChainParameters Parameters, ValidatorSchedule Schedule)
{
    /// <summary>With an election in each epoch, the schedule and a slash then have a bound.</summary>
    internal const ulong MaxEvidenceEpochs = 256;

    private static readonly byte[][] Keys =
    [
        StateKey.RulesVersion, StateKey.Parameters, StateKey.Validators, StateKey.Activation,
        GovernanceKey.Parameters, GovernanceKey.Upgrade, StakeKey.Policy, StakeKey.EvidenceFloor, StateKey.SlotMarks,
    ];

    /// <summary>What the work of the next registrations is judged by.</summary>
    public WorkBook Work { get; init; }

    /// <summary>What the slots of the next heights follow from.</summary>
    public Pace Pace { get; init; }

    /// <summary>The heights of recent slots.</summary>
    public SlotMarks Marks { get; init; } = SlotMarks.None;

    /// <summary>The parameters of tokens and proposals. Null on a chain without tokens.</summary>
    public GovernanceParameters? Governance { get; init; }

    /// <summary>The upgrade that has passed and awaits its height, or null.</summary>
    public UpgradePlan? Upgrade { get; init; }

    /// <summary>Null unless the next rules-version is decided on, or likely to be.</summary>
    public ComingRules? Coming { get; init; }

    /// <summary>Where the voting power comes from.</summary>
    public PolicyRecord Policy { get; init; } = PolicyRecord.Authority;

    /// <summary>For how many slots a vote can be punished.</summary>
    public ulong EvidenceAge => Governance is { } governance
        ? Math.Min(Parameters.MaxEvidenceAge, MaxEvidenceEpochs * governance.EpochHeights)
        : Parameters.MaxEvidenceAge;

    /// <summary>Keeps a longer maxEvidenceAge from reaching votes whose stake may have been withdrawn.</summary>
    private ulong EvidenceFloor { get; init; }

    /// <exception cref="InvalidDataException">The state lacks one of them: it is not a chain's state.</exception>
    public static SystemState Read(IStateReader state)
    {
        var rules = new CanonicalReader(Required(state, StateKey.RulesVersion, "rules-version"));
        var parameters = new CanonicalReader(Required(state, StateKey.Parameters, "parameters"));
        var governance = new CanonicalReader(state.Get(GovernanceKey.Parameters));
        var version = rules.U32();
        return new SystemState(version, ChainParameters.Decode(ref parameters), ValidatorSchedule.Read(state))
        {
            Work = WorkBook.Read(state),
            Pace = Pace.Read(state),
            Marks = SlotMarks.Read(state),
            Governance = governance.Remaining == 0 ? null : GovernanceParameters.Decode(ref governance),
            Upgrade = UpgradePlan.Read(state),
            Coming = ComingRules.Read(state, version + 1),
            Policy = PolicyRecord.Read(state),
            EvidenceFloor = state.Get(StakeKey.EvidenceFloor) is { } floor ? new CanonicalReader(floor).U64() : 0,
        };
    }

    /// <summary>Returns the lowest height whose votes the next block can punish.</summary>
    public ulong GetOldestEvidence(ulong height) => Marks.GetFirstHeight(GetOldestEvidenceSlot(height));

    /// <summary>Returns the lowest slot whose votes the next block must be able to punish.</summary>
    public ulong GetOldestEvidenceSlot(ulong height)
    {
        var slot = Pace.GetSlot(height);
        return Math.Max(EvidenceFloor, slot - Math.Min(slot, EvidenceAge));
    }

    /// <summary>Returns the system state after a block's changes. It rereads the state only if the changes affect it.</summary>
    public SystemState After(IReadOnlyDictionary<byte[], byte[]?> changes, IStateReader state)
    {
        if (Keys.Any(changes.ContainsKey)) return Read(state);
        var next = changes.ContainsKey(StateKey.Work) ? this with { Work = WorkBook.Read(state) } : this;
        if (changes.ContainsKey(StateKey.Pace)) next = next with { Pace = Pace.Read(state) };
        var affectsProposals = (Upgrade is not null && next.Pace != Pace)
            || (Governance is not null && changes.Keys.Any(key => key[0] == GovernanceKey.ProposalTag));
        return affectsProposals ? next with { Coming = ComingRules.Read(state, RulesVersion + 1) } : next;
    }

    private static byte[] Required(IStateReader state, byte[] key, string name) =>
        state.Get(key) ?? throw new InvalidDataException($"the state has no {name}");
}
