using Vivim.Chain.Drops;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

// Proposals and their blocks: a proposal goes into the core when its block is here and judged.
public sealed partial class ValidatorCore
{
    /// <summary>Blocks kept at a height, and proposals that wait for theirs.</summary>
    private const int MaxBlocks = 16;

    /// <summary>How far clocks may differ, in milliseconds (proposer-based timestamps).</summary>
    private const long PrecisionMs = 500;

    /// <summary>How long a proposal may travel, in milliseconds.</summary>
    private const long MessageDelayMs = 2_000;

    /// <summary>The increase in the allowed delay per round, so that too tight a bound slows the chain but does not stop it.</summary>
    private const long MessageDelayPerRoundMs = 500;

    /// <summary>How long a height's timeouts may wait for judgements. A judgement can be lost when a block maker moves.</summary>
    private const int MaxJudgementTicks = 10;

    /// <summary>For how many heights a late proposal extends the timeout of propose.</summary>
    private const ulong ExtendedHeights = 20;

    private readonly Dictionary<Hash256, KnownBlock> blocks = [];
    private readonly Dictionary<(uint Round, Hash256 BlockId), WaitingProposal> waiting = [];
    private readonly Dictionary<(uint Round, Hash256 BlockId), Proposal> judgedProposals = [];
    private readonly BlockResends resends = new();
    private int judgementTicks;
    private ulong extendedUntilHeight;

    /// <param name="Block">Null where it is invalid: only the verdict is kept.</param>
    /// <param name="IsValid">Null while it is being judged.</param>
    private sealed record KnownBlock(Block? Block, bool? IsValid);

    private sealed record WaitingProposal(Proposal Proposal, long ReceivedAtMs);

    private void Propose(ConsensusOutput.SendProposal send)
    {
        // A row can outlive the journal with its valid block. The turn then passes to a validator that holds the block.
        if (BlockOf(send.Value) is not { } block) return;
        var proposal = signer.SignProposal(Height, send.Round, send.ValidRound, send.Value, Engine.Standing);
        Say(new ConsensusMessage.Proposed(proposal, block));
        resends.Record(Enumerable.Range(0, Tip.Validators.Count).Select(i => Tip.Validators[i].Key), block, ticks);
        // Without the polka nobody could prevote an old value (L28).
        if (send.ValidRound >= 0) BroadcastVotes(Engine.Votes.For(VoteType.Prevote, (uint)send.ValidRound, send.Value));
        Await(proposal);
    }

    private DropReason? OnProposed(Proposal proposal, Block? block)
    {
        if (!TakesPart) return DropReason.NotTakingPart;
        if (proposal.Round > Engine.Round + 1 || proposal.Round > ProposerRotation.MaxRound) return DropReason.RoundTooFar;
        if (!waiting.ContainsKey((proposal.Round, proposal.BlockId)))
        {
            if (proposal.Proposer != Tip.Proposers.Proposer(proposal.Round)) return DropReason.NotTheProposer;
            if (!MayWait(proposal)) return DropReason.Duplicate;
            if (!proposal.SignatureVerifies(chainId, scheme)) return DropReason.BadSignature;
            ExtendTimeoutIfLate(proposal.Round);
            Await(proposal);
        }

        var reason = block is null ? null : OnBlock(block, proposal.BlockId);
        Drain();
        return reason;
    }

    /// <summary>
    /// Each height starts with the shortest timeout again, so a busy network would lose every first round, and grow
    /// busier from the repeated work. A proposer that stays silent extends nothing.
    /// </summary>
    private void ExtendTimeoutIfLate(uint round)
    {
        if (round < Round || (round == Round && Step != Step.Propose)) extendedUntilHeight = Height + ExtendedHeights;
    }

    private TimeSpan GetTimeout(Step step, uint round)
    {
        if (IsPointless(step, round)) return TimeSpan.Zero;
        var isExtended = step == Step.Propose && Height <= extendedUntilHeight;
        return timeouts.Of(step, round) + (isExtended ? timeouts.Propose : TimeSpan.Zero);
    }

    private DropReason? OnBlock(Block block, Hash256 proposedId)
    {
        if (blocks.ContainsKey(proposedId)) return null;
        if (block.Id != proposedId || block.Header.Height != Height || block.BodyProblem() is not null) return DropReason.WrongBlock;
        MakeRoom();
        blocks[proposedId] = new KnownBlock(block, null);
        outputs.Add(new ValidatorOutput.Judge(block));
        return null;
    }

    /// <summary>
    /// One proposal per round may wait. Further proposals may wait only if the votes have settled on them (see
    /// <see cref="TendermintCore.Wants"/>).
    /// </summary>
    private bool MayWait(Proposal proposal) =>
        Engine.Wants(proposal)
            && (Engine.HasQuorum(proposal.Round, proposal.BlockId) || !waiting.Keys.Any(key => key.Round == proposal.Round));

    private void Await(Proposal proposal)
    {
        // A proposer may keep its block to itself for ever.
        if (waiting.Count >= MaxBlocks) waiting.Remove(waiting.Keys.MinBy(key => key.Round));
        waiting[(proposal.Round, proposal.BlockId)] = new WaitingProposal(proposal, now);
        Release(proposal.Round, proposal.BlockId);
    }

    private void OnJudged(ValidatorInput.Judged judged)
    {
        if (!TakesPart || !blocks.TryGetValue(judged.BlockId, out var known) || known.IsValid is not null) return;
        blocks[judged.BlockId] = judged.Problem is null ? known with { IsValid = true } : new KnownBlock(null, false);
        foreach (var (round, blockId) in waiting.Keys.Where(key => key.BlockId == judged.BlockId).OrderBy(key => key.Round).ToList())
            Release(round, blockId);
        Drain();
    }

    /// <summary>Hands a waiting proposal to the core if its block is judged.</summary>
    private void Release(uint round, Hash256 blockId)
    {
        if (!blocks.TryGetValue(blockId, out var known) || known.IsValid is not { } isValid) return;
        waiting.Remove((round, blockId), out var removed);
        var item = Invariant.Present(removed, "only a waiting proposal is released");
        judgedProposals[(round, blockId)] = item.Proposal;
        inputs.Enqueue(new ConsensusInput.ProposalReceived(item.Proposal, isValid, IsTimely(item, known.Block)));
    }

    /// <summary>
    /// Whether a new block was built in its round, with a time close to the local time at which its proposal arrived. A re-proposed block
    /// keeps its header and is exempt from both checks.
    /// </summary>
    private bool IsTimely(WaitingProposal item, Block? block)
    {
        if (item.Proposal.ValidRound >= 0 || block is null || item.Proposal.Proposer == signer.PublicKey) return true;
        var header = block.Header;
        var delay = MessageDelayMs + MessageDelayPerRoundMs * header.Round;
        var isNear = item.ReceivedAtMs >= header.TimeMs - PrecisionMs && item.ReceivedAtMs <= header.TimeMs + delay + PrecisionMs;
        // If the chain's time is ahead of this clock, only the earliest valid block time lets the clocks catch up (docs/decisions/chain.md).
        var isEarliest = item.ReceivedAtMs <= Tip.TimeMs && header.TimeMs == Tip.EarliestTimeMs;
        return header.Round == item.Proposal.Round && (isNear || isEarliest);
    }

    /// <summary>The block of this round's proposal, from its arrival until the node has judged it.</summary>
    private Hash256? BlockBeingJudged() => waiting.Values.Select(item => item.Proposal)
        .FirstOrDefault(proposal => proposal.Round == Round && blocks.GetValueOrDefault(proposal.BlockId) is { IsValid: null })?.BlockId;

    /// <summary>A proposal that came in time gets its judgement. A new round would only repeat this node's own work.</summary>
    private bool WaitsForJudgement(ConsensusTimer.StepTimeout timeout) =>
        timeout.Step == Step.Propose && timeout.Round == Round && judgementTicks < MaxJudgementTicks && BlockBeingJudged() is not null;

    private Block? BlockOf(Hash256 blockId) => blocks.GetValueOrDefault(blockId) is { IsValid: true } known ? known.Block : null;

    /// <summary>Keeps a block of this validator's own store: it is there because it is valid.</summary>
    private void Keep(Block block)
    {
        if (!blocks.ContainsKey(block.Id)) MakeRoom();
        blocks[block.Id] = new KnownBlock(block, true);
    }

    /// <summary>Gives up a block that nothing waits for, that is neither locked nor valid, and not of the round under way.</summary>
    private void MakeRoom()
    {
        if (blocks.Count < MaxBlocks) return;
        foreach (var blockId in blocks.Keys)
        {
            var needed = blockId == Engine.Locked.Value || blockId == Engine.Valid.Value
                || blockId == Engine.ProposalOf(Engine.Round)?.BlockId || waiting.Keys.Any(key => key.BlockId == blockId);
            if (needed) continue;
            blocks.Remove(blockId);
            foreach (var key in judgedProposals.Keys.Where(key => key.BlockId == blockId).ToList()) judgedProposals.Remove(key);
            return;
        }
    }

    private void ClearBlocks()
    {
        blocks.Clear();
        waiting.Clear();
        judgedProposals.Clear();
        resends.Clear();
        judgementTicks = 0;
    }
}
