using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;

namespace Vivim.Chain.Consensus;

// When a height begins (docs/spec/consensus.md#when-a-block-is-made).
public sealed partial class ValidatorCore
{
    /// <summary>
    /// After so many empty blocks in a row, blocks keep the interval until one has a transaction. Otherwise a transaction
    /// that no block takes, or a validator's false claim of work, would fill the disks with empty blocks.
    /// </summary>
    private const int MaxPromptEmptyBlocks = 3;

    /// <summary>A transaction waits, or the state needs a block that certifies it.</summary>
    private bool hasWork;

    /// <summary>Somebody waits for the next block: for a transaction's receipt, or for its proof.</summary>
    private bool isAwaited;

    /// <summary>Another validator claims work. This one does not repeat the claim as its own.</summary>
    private bool isWoken;

    /// <summary>The empty blocks since the chain last had a transaction, or was idle.</summary>
    private int emptyBlocks;

    private bool IsPrompt => Tip.HasBlocksOnDemand && (isAwaited || isWoken) && emptyBlocks <= MaxPromptEmptyBlocks;

    /// <summary>
    /// Whether a timeout would only wait for a proposer that has stopped. Blocks on demand reach its turn several times a
    /// second, so most transactions would wait for it. A timeout never affects safety, and the next word from that
    /// validator restores it.
    /// </summary>
    private bool IsPointless(Step step, uint round)
    {
        if (!Tip.HasBlocksOnDemand || round > ProposerRotation.MaxRound) return false;
        var proposer = Tip.Proposers.Proposer(round);
        if (proposer == signer.PublicKey || ticks - heardAtTick.GetValueOrDefault(proposer) < QuietTicks) return false;
        return step == Step.Propose || (step == Step.Precommit && Engine.Votes.HasQuorum(VoteType.Precommit, round, value: null));
    }

    private void CountEmptyBlocks(ChainTip reached) =>
        emptyBlocks = reached.HasReceipts || !(hasWork || isWoken) ? 0 : emptyBlocks + 1;

    private void ResetWork(bool hasUncertifiedState)
    {
        hasWork = hasUncertifiedState;
        isAwaited = hasUncertifiedState && Tip.HasReceipts;
        isWoken = false;
    }

    private void OnWork()
    {
        if (isAwaited || engine is null) return;
        var isNews = !hasWork || Tip.HasBlocksOnDemand;
        hasWork = true;
        isAwaited = true;
        if (isNews && !Engine.HasStarted && !isRecovering) ScheduleBlock();
    }

    /// <summary>Schedules the next block, from the time of the last.</summary>
    private void ScheduleBlock()
    {
        var parameters = Tip.System.Parameters;
        long longest = hasWork || isWoken ? parameters.BlockIntervalMs : parameters.EmptyBlockIntervalMs;
        var interval = IsPrompt && !LacksLivePrecommit() ? ChainTip.BlockFloorMs : longest;

        // The chain's time may be ahead of this clock, by any amount.
        var wait = Tip.Height == 0 ? 0 : Math.Clamp(Tip.TimeMs + interval - now, 0, longest);
        outputs.Add(new ValidatorOutput.Schedule(new ConsensusTimer.BlockDue(Height), TimeSpan.FromMilliseconds(wait)));
    }
}
