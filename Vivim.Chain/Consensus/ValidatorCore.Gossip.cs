using Vivim.Chain.Drops;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

// Handles messages from other validators, and resends the messages they lack, because delivery is at most once.
public sealed partial class ValidatorCore
{
    /// <summary>Ticks from one gossip of evidence to the next.</summary>
    private const int EvidenceTicks = 8;

    /// <summary>How many validators answer one that lacks a block.</summary>
    private const int BlockSenders = 3;

    private readonly HashSet<PublicKey> answered = [];

    /// <summary>How many heights each validator has hurried with its claim of work, since a block last changed the state.</summary>
    private readonly Dictionary<PublicKey, int> idleWakes = [];

    private int ticks;
    private int ticksAtHeight;

    /// <summary>The votes of the height before: a late one may still be evidence, or enter the next block's certificate.</summary>
    private sealed record PastVotes(ulong Height, uint Round, ValidatorSet Validators, VoteKeeper Votes);

    private void OnReceived(PublicKey from, ConsensusMessage message)
    {
        if (Receive(from, message) is { } reason) outputs.Add(new ValidatorOutput.Drop(from, message, reason));
    }

    /// <returns>Why the message is dropped; null where it is used. The handlers below answer alike.</returns>
    private DropReason? Receive(PublicKey from, ConsensusMessage message) => message switch
    {
        _ when tip is null => DropReason.NotTakingPart,
        ConsensusMessage.Proposed proposed when proposed.Proposal.Height == Height => OnProposed(proposed.Proposal, proposed.Block),
        ConsensusMessage.Proposed proposed when proposed.Proposal.Height == Height + 1 => OnEarlyProposal(from, proposed),
        ConsensusMessage.Voted { Vote: { Round: > ProposerRotation.MaxRound } or { BlockId.IsZero: true } } => DropReason.Malformed,
        ConsensusMessage.Voted voted when voted.Vote.Height == Height => OnVoted(voted.Vote),
        ConsensusMessage.Voted voted when voted.Vote.Height == past?.Height => OnLateVote(voted.Vote, past),
        ConsensusMessage.Voted voted when voted.Vote.Height == Height + 1 => OnEarlyVote(from, voted),
        ConsensusMessage.Accused accused => OnAccused(accused.Evidence),
        ConsensusMessage.Status status when status.Height == Height => OnStatus(from, status),
        _ => DropReason.OtherHeight,
    };

    private DropReason? OnVoted(Vote vote)
    {
        if (!TakesPart) return DropReason.NotTakingPart;
        if (Check(vote, Tip.Validators, Engine.Votes) is { } reason) return reason;
        if (!Engine.HasDecided) Feed(new ConsensusInput.VoteReceived(vote));
        else if (Engine.Votes.Add(vote, Round) is { } found) Accuse(found);
        return Engine.Votes.Has(vote) ? null : DropReason.NoRoom;
    }

    private DropReason? OnLateVote(Vote vote, PastVotes before)
    {
        if (Check(vote, before.Validators, before.Votes) is { } reason) return reason;
        if (before.Votes.Add(vote, before.Round) is { } found) Accuse(found);
        if (vote.Type == VoteType.Precommit) OnLatePrecommit();
        return before.Votes.Has(vote) ? null : DropReason.NoRoom;
    }

    private DropReason? Check(Vote vote, ValidatorSet validators, VoteKeeper votes) =>
        validators.IndexOf(vote.Validator) < 0 ? DropReason.NotAValidator
        : votes.Has(vote) ? DropReason.Duplicate
        : !vote.SignatureVerifies(chainId, scheme) ? DropReason.BadSignature
        : null;

    private DropReason? OnEarlyVote(PublicKey from, ConsensusMessage.Voted voted)
    {
        if (Tip.NextValidators.IndexOf(voted.Vote.Validator) < 0) return DropReason.NotAValidator;
        if (!early.Wants(voted.Vote)) return DropReason.NoRoom;
        if (!voted.Vote.SignatureVerifies(chainId, scheme)) return DropReason.BadSignature;
        early.Add(from, voted);
        return null;
    }

    private DropReason? OnEarlyProposal(PublicKey from, ConsensusMessage.Proposed proposed)
    {
        if (Tip.NextValidators.IndexOf(proposed.Proposal.Proposer) < 0) return DropReason.NotAValidator;
        if (!early.Wants(proposed.Proposal)) return DropReason.NoRoom;
        if (!proposed.Proposal.SignatureVerifies(chainId, scheme)) return DropReason.BadSignature;
        early.Add(from, proposed);
        return null;
    }

    /// <summary>A certificate may name a precommit that differs from the one its signer has sent here.</summary>
    private void AccuseByCertificate(ChainTip reached)
    {
        if (engine is null || Engine.Height != reached.Height || reached.Certificate is not { } certificate) return;
        foreach (var (index, signature) in certificate.Signatures)
        {
            var key = Tip.Validators[index].Key;
            var vote = new Vote(VoteType.Precommit, certificate.Height, certificate.Round, certificate.BlockId, key, signature);
            if (Engine.Votes.Add(vote, Engine.Round) is { } found) Accuse(found);
        }
    }

    private DropReason? OnAccused(Evidence accusation)
    {
        if (!evidence.Lacks(accusation.First.Validator)) return DropReason.Duplicate;
        if (!evidence.Pursues(accusation.First.Validator, Tip)) return DropReason.NotAValidator;
        if (EvidenceRules.FormProblem(accusation, Tip, scheme) is not null) return DropReason.BadEvidence;
        Accuse(accusation);
        return null;
    }

    private void Accuse(Evidence found)
    {
        if (!evidence.Add(found)) return;
        outputs.Add(new ValidatorOutput.Accuse(found));
        outputs.Add(new ValidatorOutput.Broadcast(new ConsensusMessage.Accused(found)));
    }

    private void OnTick()
    {
        ticks++;
        answered.Clear();
        early.Tick();
        if (engine is null) return;
        ticksAtHeight++;
        if (ticks % EvidenceTicks == 0)
        {
            foreach (var found in evidence.All) outputs.Add(new ValidatorOutput.Broadcast(new ConsensusMessage.Accused(found)));
        }

        if (Tip.Validators.Count == 1 || isRecovering) return;
        outputs.Add(new ValidatorOutput.Broadcast(StatusNow()));
        var row = signer.Row;
        if (row.Height != Height || ticksAtHeight < 2) return;
        foreach (var proposal in row.Proposals) outputs.Add(new ValidatorOutput.Broadcast(new ConsensusMessage.Proposed(proposal, null)));
        BroadcastVotes(row.Votes);
    }

    private ConsensusMessage.Status StatusNow()
    {
        // Others would send the block again at every tick, to a node that is busy judging it.
        var held = Engine.ProposalOf(Round)?.BlockId ?? BlockBeingJudged();
        var (prevotes, precommits) = (Engine.Votes.Bits(VoteType.Prevote, Round), Engine.Votes.Bits(VoteType.Precommit, Round));
        return Engine.HasStarted
            ? new(Height, Round, (byte)Step, held, prevotes, precommits, hasWork)
            : new(Height, 0, 0, held, default, default, hasWork);
    }

    /// <summary>Sends a validator what it lacks to come as far as this one, once a tick.</summary>
    private DropReason? OnStatus(PublicKey from, ConsensusMessage.Status status)
    {
        if (!TakesPart) return DropReason.NotTakingPart;
        if (Tip.Validators.IndexOf(from) < 0) return DropReason.NotAValidator;
        if (status.HasWork) OnClaimOfWork(from);
        if (!Engine.HasStarted || status.Round > Round) return null;
        if (!answered.Add(from)) return DropReason.NoRoom;
        SendMissing(from, status.Round, status.Prevotes, status.Precommits);
        // L55: the votes of more than a third of the power take it to this round.
        if (status.Round < Round) SendMissing(from, Round, default, default);
        if (status.Round + 1 < Round) SendMissing(from, Round - 1, default, default);
        SendProposal(from, status);
        return null;
    }

    /// <summary>
    /// Nobody can check the claim. An honest validator's work is in a block by its own turn to propose, so it gets two rounds of turns.
    /// After that many empty blocks its claims count no more, and a liar cannot keep the chain making them.
    /// </summary>
    private void OnClaimOfWork(PublicKey from)
    {
        if (hasWork || isWoken || Engine.HasStarted || idleWakes.GetValueOrDefault(from) >= 2 * Tip.Validators.Count) return;
        idleWakes[from] = idleWakes.GetValueOrDefault(from) + 1;
        isWoken = true;
        ScheduleBlock();
    }

    private void SendMissing(PublicKey to, uint round, VoteBits prevotes, VoteBits precommits)
    {
        SendVotes(to, Engine.Votes.Missing(VoteType.Prevote, round, prevotes));
        SendVotes(to, Engine.Votes.Missing(VoteType.Precommit, round, precommits));
    }

    private void SendVotes(PublicKey to, IEnumerable<Vote> votes) =>
        outputs.AddRange(votes.Select(vote => new ValidatorOutput.Send(to, new ConsensusMessage.Voted(vote))));

    private void BroadcastVotes(IEnumerable<Vote> votes) =>
        outputs.AddRange(votes.Select(vote => new ValidatorOutput.Broadcast(new ConsensusMessage.Voted(vote))));

    /// <summary>The proposal of the round that a validator is in, with its block, and the polka that an old value needs (L28).</summary>
    private void SendProposal(PublicKey to, ConsensusMessage.Status status)
    {
        var round = status.Round;
        var settled = Engine.Votes.BlockWithQuorum(VoteType.Prevote, round) ?? Engine.Votes.BlockWithQuorum(VoteType.Precommit, round);
        if ((settled ?? Engine.ProposalOf(round)?.BlockId) is not { } blockId
            || !judgedProposals.TryGetValue((round, blockId), out var proposal))
            return;
        if (status.Proposal != blockId && (status.Proposal is null || settled is not null) && BlockOf(blockId) is { } block
            && SendsBlocksTo(to, proposal) && resends.IsDue(to, blockId, ticks))
        {
            resends.Record([to], block, ticks);
            outputs.Add(new ValidatorOutput.Send(to, new ConsensusMessage.Proposed(proposal, block)));
        }

        if (status.Step == (byte)Step.Propose && proposal.ValidRound >= 0)
            SendVotes(to, Engine.Votes.For(VoteType.Prevote, (uint)proposal.ValidRound, blockId));
    }

    /// <summary>A block is large, so the proposer and a few others send it, others at every tick.</summary>
    private bool SendsBlocksTo(PublicKey to, Proposal proposal)
    {
        var validators = Tip.Validators;
        var distance = (validators.IndexOf(signer.PublicKey) - validators.IndexOf(to) + validators.Count + ticks) % validators.Count;
        return proposal.Proposer == signer.PublicKey || distance < BlockSenders;
    }
}
