using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Recovery;

/// <summary>What the other validators hold of the undecided height, and the signer rows that follow from it.</summary>
internal sealed class OpenHeight(ChainTip tip, IReadOnlySet<PublicKey> own, ISignatureScheme scheme)
{
    private readonly HashSet<Vote> votes = [];
    private readonly HashSet<Proposal> proposals = [];
    private readonly HashSet<Hash256> abandoned = [];
    private Block? block;

    public ulong Height => tip.Height + 1;

    /// <summary>The locked block, if it has arrived.</summary>
    public Block? LockedBlock => block is not null && block.Id == FindLock().Value ? block : null;

    /// <summary>The id of the locked block until it arrives, else zero.</summary>
    public Hash256 Wanted => LockedBlock is null ? FindLock().Value ?? Hash256.Zero : Hash256.Zero;

    /// <summary>Keeps the authentic part of a report. Earlier reports still count, since a validator can forget.</summary>
    public void Add(SignerReport report)
    {
        votes.UnionWith([.. report.Votes.Except(votes).Where(vote =>
            IsInRange(vote.Height, vote.Round) && tip.Validators.IndexOf(vote.Validator) >= 0
            && vote.SignatureVerifies(tip.ChainId, scheme))]);
        proposals.UnionWith([.. report.Proposals.Except(proposals).Where(proposal =>
            IsInRange(proposal.Height, proposal.Round) && own.Contains(proposal.Proposer)
            && proposal.SignatureVerifies(tip.ChainId, scheme))]);
        if (report.Block is { } sent && sent.Id == Wanted && sent.BodyProblem() is null) block = sent;
    }

    /// <summary>Gives up the lock on a block that nobody holds. Nobody can decide it, so the lock would only halt.</summary>
    public void AbandonWanted() => abandoned.Add(Wanted);

    /// <summary>Builds a row that has finished every round in which anybody has signed.</summary>
    public SignerRow BuildRow(IConsensusKey key)
    {
        var rounds = votes.Select(vote => vote.Round).Concat(proposals.Select(proposal => proposal.Round)).ToList();
        if (rounds.Count == 0 || tip.Validators.IndexOf(key.PublicKey) < 0) return SignerRow.ClosedAt(tip.Height);

        var lastRound = rounds.Max();
        var locked = FindLock();
        var signed = new List<Vote>();
        for (var round = 0U; round <= lastRound; round++)
        {
            // Validators may wait in any of these rounds. Only the lock's polka needs more than a vote for nil.
            signed.Add(FindOrSign(key, VoteType.Prevote, round, round == locked.Round ? locked.Value : null));
            signed.Add(FindOrSign(key, VoteType.Precommit, round, null));
        }

        var grounds = votes.Where(vote => vote.Round == locked.Round || vote.Round + 1 >= lastRound).Except(signed);
        return new SignerRow(1, Height, lastRound, Step.Precommit, new Standing(locked, locked, [.. grounds]), [], signed);
    }

    private bool IsInRange(ulong height, uint round) => height == Height && round < ProposerRotation.MaxRound;

    /// <summary>The highest precommit for a block, whoever has signed it. If the lost node decided, it was this block.</summary>
    private RoundValue FindLock() => votes
        .Where(vote => vote is { Type: VoteType.Precommit, BlockId: { } id } && !abandoned.Contains(id))
        .Select(vote => new RoundValue((int)vote.Round, vote.BlockId))
        .Distinct()
        .OrderByDescending(candidate => candidate.Round)
        .FirstOrDefault(MayHavePolka, RoundValue.None);

    /// <summary>A lost prevote of these keys may have been for the block, so it counts.</summary>
    private bool MayHavePolka(RoundValue candidate)
    {
        var prevotes = votes.Where(vote => vote.Type == VoteType.Prevote && vote.Round == candidate.Round).ToList();
        var unknown = own.Except(prevotes.Select(vote => vote.Validator));
        var inFavour = prevotes.Where(vote => vote.BlockId == candidate.Value).Select(vote => vote.Validator);
        return tip.Validators.HasQuorumAmong(inFavour.Concat(unknown));
    }

    private Vote FindOrSign(IConsensusKey key, VoteType type, uint round, Hash256? value) =>
        votes.FirstOrDefault(vote => vote.Validator == key.PublicKey && vote.Type == type && vote.Round == round)
            ?? Vote.Sign(type, Height, round, value, tip.ChainId, key);
}
