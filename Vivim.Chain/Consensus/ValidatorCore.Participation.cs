using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Peers;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Chain.Consensus;

// Stake and reputation count who has signed a block, by the certificate in the next one.
// A decision takes only the fastest
// two thirds, so without these additions a correct validator that is slower or further away would count as absent.
public sealed partial class ValidatorCore
{
    /// <summary>A running validator speaks at every tick.</summary>
    private const int LiveTicks = 3;

    private static bool CountsParticipation(ChainTip tip) =>
        tip.System.Policy.Current != VotingPower.Authority || tip.System.Policy.Next is not null;

    /// <summary>
    /// Precommits a block that was decided before this validator came to it. That is safe: the certificate implies the
    /// prevotes which justify a precommit, and the signer still refuses a second vote in the step.
    /// </summary>
    private void PrecommitLate(ChainTip reached)
    {
        if (!TakesPart || Engine.Height != reached.Height || !CountsParticipation(reached)) return;
        if (reached.Certificate is not { } certificate || certificate.Round != Round) return;

        // A node that catches up would sync its signer for every old block, and nobody would count those votes.
        var isCurrent = Engine.HasStarted || now - reached.TimeMs < reached.System.Parameters.BlockIntervalMs;
        var row = signer.Row;
        if (!isCurrent || (row.Height, row.Round, row.Step).CompareTo((reached.Height, Round, Step.Precommit)) >= 0)
        {
            return;
        }

        var standing = Engine.Standing with { Locked = new RoundValue((int)Round, reached.BlockId) };
        var vote = signer.SignVote(VoteType.Precommit, reached.Height, Round, reached.BlockId, standing);
        Engine.Votes.Add(vote, Round);
        Say(new ConsensusMessage.Voted(vote));
    }

    /// <summary>
    /// Whether a running validator's precommit for the tip is still to come. A block on demand waits for it, as long as
    /// any other block would. Otherwise the fastest two thirds would take all rewards.
    /// </summary>
    private bool LacksLivePrecommit()
    {
        if (Tip.Certificate is not { } stored || past is null || !CountsParticipation(Tip)) return false;
        var signed = (FindFullerCertificate() ?? stored).Signatures.Select(one => past.Validators[one.ValidatorIndex].Key);
        return past.Validators.Keys.Except(signed).Any(key =>
            key != signer.PublicKey && heardAtTick.TryGetValue(key, out var heard) && ticks - heard <= LiveTicks);
    }

    private void OnLatePrecommit()
    {
        if (TakesPart && !Engine.HasStarted && IsPrompt && CountsParticipation(Tip) && !LacksLivePrecommit()) ScheduleBlock();
    }

    /// <summary>Returns the tip's certificate with the precommits that came late, or null if there were none.</summary>
    private CommitCertificate? FindFullerCertificate()
    {
        if (past is null || Tip.Certificate is not { } stored || !CountsParticipation(Tip)) return null;
        var held = past.Votes.Certificate(stored.Height, stored.Round, stored.BlockId).Signatures;
        var all = stored.Signatures.UnionBy(held, signature => signature.ValidatorIndex).ToList();
        return all.Count == stored.Signatures.Count
            ? null
            : stored with { Signatures = [.. all.OrderBy(one => one.ValidatorIndex)] };
    }
}
