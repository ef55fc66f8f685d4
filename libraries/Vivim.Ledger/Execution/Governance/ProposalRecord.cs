using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using ProposalStage = Vivim.Protocol.V1.ProposalStage;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>
/// A proposal's progress. It holds its own thresholds and times, so no later change of a parameter affects it.
/// Its text and action have a key of their own, which votes do not rewrite. Times are block times, in milliseconds.
/// </summary>
public sealed record ProposalRecord(ulong Id, Hash256 TransactionId, Did Proposer, ulong Deposit, Tally Tally)
{
    /// <summary>Voting spans at least so many heights, so that a chain that stood still does not skip it.</summary>
    public const ulong MinVotingSlots = 3;

    /// <summary>Voting and Queued are open, and all other stages are final.</summary>
    public ProposalStage Stage { get; init; } = ProposalStage.Voting;

    /// <summary>Why its action has failed.</summary>
    public ReceiptCode Failure { get; init; }

    /// <summary>The height whose validators are its electorate.</summary>
    public required ulong ProposedHeight { get; init; }

    /// <summary>When its voting began.</summary>
    public required long ProposedMs { get; init; }

    /// <summary>From when a supermajority can close it early, or 0 outside the fast lane.</summary>
    public required long ExpeditedEndMs { get; init; }

    /// <summary>When its voting ends.</summary>
    public required long VotingEndMs { get; init; }

    /// <summary>The length of its timelock.</summary>
    public required long TimelockMs { get; init; }

    /// <summary>How long after the timelock it can be executed.</summary>
    public required long GraceMs { get; init; }

    /// <summary>When its voting was closed, or 0.</summary>
    public long ClosedMs { get; init; }

    /// <summary>When its timelock ends, or 0 unless it has passed.</summary>
    public long ExecutableMs { get; init; }

    /// <summary>When it reached a final stage, or 0.</summary>
    public long EndedMs { get; init; }

    /// <summary>The value that its parameter change replaces.</summary>
    public ulong OldValue { get; init; }

    /// <summary>The height for which its execution has scheduled a parameter change or an upgrade.</summary>
    public ulong EffectiveHeight { get; init; }

    /// <summary>Whether it is being voted on, or waits for its timelock.</summary>
    public bool IsOpen => Stage is ProposalStage.Voting or ProposalStage.Queued;

    /// <summary>It counts from the end of the voting, so that closing late cannot revive an old decision.</summary>
    public long LapseMs => VotingEndMs + TimelockMs + GraceMs;

    /// <summary>From when an open proposal can take its next step.</summary>
    public long DueMs => Stage == ProposalStage.Queued ? Math.Min(ExecutableMs, LapseMs)
        : PassesFastLane ? ExpeditedEndMs
        : VotingEndMs;

    /// <summary>The stage that closing now would give.</summary>
    public ProposalStage Outlook => PassesFastLane ? ProposalStage.Queued : Tally.Outcome;

    /// <summary>The length of the timelock that closing now would begin.</summary>
    public long OutlookTimelockMs => PassesFastLane ? TimelockMs / 4 : TimelockMs;

    internal ulong HeldDeposit => Stage == ProposalStage.Voting ? Deposit : 0;

    private bool PassesFastLane => ExpeditedEndMs > 0 && Tally.HasSupermajority;

    /// <summary>Returns null if there is no such proposal.</summary>
    public static ProposalRecord? Read(IStateReader state, ulong id) =>
        state.Get(GovernanceKey.Proposal(id)) is { } bytes ? FromBytes(bytes) : null;

    /// <summary>Reads a proposal that the state names elsewhere.</summary>
    public static ProposalRecord Require(IStateReader state, ulong id) =>
        Invariant.Present(Read(state, id), "the state keeps every proposal");

    /// <summary>Reads what the proposer has signed.</summary>
    public V1.SubmitProposal ReadContent(IStateReader state) => V1.SubmitProposal.Parser.ParseFrom(
        Invariant.Present(state.Get(GovernanceKey.Content(Id)), "the state keeps every proposal's content"));

    /// <summary>Reads what the proposal does.</summary>
    public GovernanceAction ReadAction(IStateReader state) => SubmitProposalAction.FromMessage(ReadContent(state)).Action;

    /// <summary>Whether a block may close its voting, or end its timelock.</summary>
    internal bool IsDue(BlockEffects block) => block.TimeMs >= DueMs && HasHadItsSlots(block);

    internal bool TakesVotes(BlockEffects block) =>
        Stage == ProposalStage.Voting && (block.TimeMs < VotingEndMs || !HasHadItsSlots(block));

    private bool HasHadItsSlots(BlockEffects block) => block.Slot >= Pace.RecallSlot(block.State, ProposedHeight) + MinVotingSlots;

    internal static ProposalRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        return new ProposalRecord(
            reader.U64(), reader.Hash(), Did.Decode(ref reader), reader.U64(), Tally.Decode(ref reader))
        {
            Stage = (ProposalStage)reader.U8(),
            Failure = (ReceiptCode)reader.U16(),
            ProposedHeight = reader.U64(),
            ProposedMs = reader.I64(),
            ExpeditedEndMs = reader.I64(),
            VotingEndMs = reader.I64(),
            TimelockMs = reader.I64(),
            GraceMs = reader.I64(),
            ClosedMs = reader.I64(),
            ExecutableMs = reader.I64(),
            EndedMs = reader.I64(),
            OldValue = reader.U64(),
            EffectiveHeight = reader.U64(),
        };
    }

    internal void Write(WriteSet state)
    {
        var writer = new CanonicalWriter().U64(Id).Hash(TransactionId);
        Proposer.Encode(writer);
        Tally.Encode(writer.U64(Deposit));
        writer.U8((byte)Stage).U16((ushort)Failure).U64(ProposedHeight)
            .I64(ProposedMs).I64(ExpeditedEndMs).I64(VotingEndMs).I64(TimelockMs).I64(GraceMs)
            .I64(ClosedMs).I64(ExecutableMs).I64(EndedMs)
            .U64(OldValue).U64(EffectiveHeight);
        state.Set(GovernanceKey.Proposal(Id), writer.ToArray());
    }
}
