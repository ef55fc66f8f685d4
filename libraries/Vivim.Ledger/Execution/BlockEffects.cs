using Vivim.Ledger.Execution.Actions;
using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Ledger.Execution;

/// <summary>What a block under execution has done so far: changed values, events, and the validators of two heights later.</summary>
public sealed class BlockEffects
{
    private readonly IStateReader parent;
    private readonly ChainTip tip;
    private readonly Block block;
    private readonly List<LedgerEvent> events = [];
    private readonly HashSet<Did> revokers = [];

    /// <param name="parent">The state after the tip, on which the block stands.</param>
    public BlockEffects(IStateReader parent, ChainTip tip, Block block)
    {
        this.parent = parent;
        this.tip = tip;
        this.block = block;
        Rules = tip.Rules();
        State = new WriteSet(parent);
        Scheduled = tip.NextValidators;
        ClosesSlot = Pace.IsClosing(tip, TimeMs, HasTransactions);
    }

    public ulong Height => tip.Height + 1;

    public ulong Slot => tip.NextSlot;

    /// <summary>Whether this block is the last of its slot. What is due in a slot happens then.</summary>
    public bool ClosesSlot { get; }

    /// <summary>The slot of the next height.</summary>
    internal ulong NextSlot => ClosesSlot ? Slot + 1 : Slot;

    /// <summary>The quota window of this height.</summary>
    internal ulong Window => Slot / Parameters.QuotaWindowHeights;

    internal bool IsOnDemand => tip.HasBlocksOnDemand;

    /// <summary>The rules of this height.</summary>
    public ExecutionRules Rules { get; }

    /// <summary>The block's time, in milliseconds since 1970 (UTC).</summary>
    public long TimeMs => block.Header.TimeMs;

    /// <summary>Who has signed the parent, by the certificate in this block. The certificates that nodes hold themselves differ.</summary>
    public IEnumerable<Validator> ParentSigners =>
        block.ParentCertificate?.Signatures.Select(signature => tip.LastValidators[signature.ValidatorIndex]) ?? [];

    /// <summary>The sets of validators before this block's that evidence can still need.</summary>
    public int NeededSets => tip.System.Schedule.CountSince(OldestEvidence);

    /// <summary>Whether another change of the set still leaves room for all sets that evidence can need.</summary>
    internal bool HasRoomForSet => NeededSets < Rules.MaxSetsByAuthorities;

    /// <summary>The lowest height whose votes this block can punish.</summary>
    internal ulong OldestEvidence => tip.System.GetOldestEvidence(Height);

    /// <summary>The slot from which stake must still answer for its votes.</summary>
    internal ulong OldestEvidenceSlot => tip.System.GetOldestEvidenceSlot(Height);

    /// <summary>The epoch of this height, on a chain with tokens.</summary>
    internal ulong Epoch => AllParameters.Governance.GetEpoch(Slot);

    /// <summary>The source of the voting power when this block began.</summary>
    internal VotingPower Policy => tip.System.Policy.Current;

    /// <summary>Who gets the block's subsidy and fees. Null unless the chain is mined.</summary>
    internal Did? Miner => tip.Mined is null ? null : Did.OfKey(block.Header.Proposer);

    internal ulong Subsidy => tip.Mined?.Rules.Parameters.Subsidy ?? 0;

    internal bool HasTransactions => block.Transactions.Count > 0;

    /// <summary>The validators of the parent's height.</summary>
    internal ValidatorSet LastAuthorities => tip.LastValidators;

    public ChainParameters Parameters => tip.System.Parameters;

    /// <summary>Whether the chain had tokens before this block.</summary>
    internal bool HasTokens => tip.System.Governance is not null;

    /// <summary>The parameters of this height, on a chain with tokens.</summary>
    internal ParameterSet AllParameters =>
        new(Parameters, Invariant.Present(tip.System.Governance, "only a chain with tokens has proposals"));

    /// <summary>The validators of the next height.</summary>
    internal ValidatorSet NextAuthorities => tip.NextValidators;

    /// <summary>The validators of this height, who may act as authorities.</summary>
    public ValidatorSet Authorities => tip.Validators;

    /// <summary>
    /// The validators of <see cref="Height"/> + 2, with the block's changes so far. The sets for this height and the next can no longer
    /// change.
    /// </summary>
    public ValidatorSet Scheduled { get; private set; }

    public WriteSet State { get; }

    public IReadOnlyList<LedgerEvent> Events => events;

    /// <summary>
    /// Runs an action, or a part of one. Where it fails it leaves no trace in state, events or validators. Attempts nest.
    /// </summary>
    public ReceiptCode Attempt(Func<ReceiptCode> act) => Run(act, keepsSuccess: true);

    /// <summary>Finds out how an action would end. It leaves no trace even if it succeeds.</summary>
    internal ReceiptCode Rehearse(Func<ReceiptCode> act) => Run(act, keepsSuccess: false);

    /// <summary>Changes an account, which is empty where there is none.</summary>
    public void ChangeAccount(in Did did, Func<AccountRecord, AccountRecord> change)
    {
        var key = StateKey.Account(did);
        State.Set(key, change(AccountRecord.FromState(State.Get(key))).ToBytes());
    }

    /// <summary>Keeps this block's slot in the state, for a rule that stores its height and will measure from it.</summary>
    internal void RememberSlot()
    {
        if (Slot != Height) State.Set(StateKey.SlotOf(Height), new CanonicalWriter(8).U64(Slot).ToArray());
    }

    /// <summary>Returns the earliest height at which a slot can begin, if it is still to come.</summary>
    internal ulong GetEarliestHeight(ulong slot) => tip.GetEarliestHeight(slot);

    /// <summary>Adds an event, numbered on. It has its detail where the rules have details.</summary>
    public LedgerEvent Emit(LedgerEventType type, in Did actor, in Did subject, in Hash256 id, in EventDetail detail = default)
    {
        var happened =
            new LedgerEvent(Height, (uint)events.Count, type, actor, subject, id) { Detail = Rules.HasEventDetails ? detail : null };
        events.Add(happened);
        if (happened.RevokesKey) revokers.Add(actor);
        return happened;
    }

    /// <summary>Adds an event whose cause is a proposal itself, in its proposer's name.</summary>
    internal void Emit(LedgerEventType type, ProposalRecord proposal, ulong amount, ulong extra) => Emit(
        type, proposal.Proposer, proposal.Proposer, proposal.TransactionId, new(proposal.TransactionId, amount, extra));

    /// <summary>False if this block has so far revoked no key of the identity.</summary>
    public bool HasRevoked(in Did identity) => revokers.Contains(identity);

    /// <summary>
    /// Returns the scheduled set with one validator's power changed. A power of 0 removes the validator. Returns null if the set would be
    /// invalid or unchanged, or would lose its last signer.
    /// </summary>
    public ValidatorSet? Change(PublicKey validator, ulong power)
    {
        var index = Scheduled.IndexOf(validator);
        if ((index < 0 ? 0 : Scheduled[index].Power) == power) return null;
        var others = Enumerable.Range(0, Scheduled.Count).Where(i => i != index).Select(i => Scheduled[i]);
        if (power == 0 && RecentSigners.IsLast(validator, this)) return null;
        return ValidatorSet.TryCreate(power == 0 ? others : others.Append(new Validator(validator, power)));
    }

    /// <summary>Makes a set the one of <see cref="Height"/> + 2.</summary>
    public void Schedule(ValidatorSet validators) => Scheduled = validators;

    /// <summary>Does what is due at the end of the block; to be called once, after everything else.</summary>
    public void Finish()
    {
        ActivateRulesRule.Finish(this);
        WorkBook.Finish(this, tip.BlockId, (ulong)(tip.Mined?.Rules.Depth ?? 0));
        if (HasTokens)
        {
            MinerReward.PaySubsidy(this);
            Election.Finish(this);
            ParameterSchedule.Finish(this, tip.BlockId);
            UpgradePlan.Finish(this);
        }

        Pace.Finish(this, tip);
        SlotMarks.Finish(this, tip);
        if (Rules.AllowsTokens) SupplyAudit.CheckChanges(parent, State.Changes, Height);
        if (Scheduled.Hash == tip.NextValidators.Hash) return;
        var schedule = tip.System.Schedule;
        var rotation = schedule.ProposersAfter(Height, tip.Proposers).Change(Scheduled);
        var next = schedule.With(Height + 2, rotation, OldestEvidence, Rules.MaxValidatorSets);
        foreach (var (key, value) in next.ChangesFrom(schedule)) State.Set(key, value);
    }

    private ReceiptCode Run(Func<ReceiptCode> act, bool keepsSuccess)
    {
        var writes = State.Writes;
        var emitted = events.Count;
        var scheduled = Scheduled;
        var code = act();
        if (code == ReceiptCode.Ok && keepsSuccess) return code;
        State.UndoTo(writes);
        events.RemoveRange(emitted, events.Count - emitted);
        Scheduled = scheduled;
        return code;
    }
}
