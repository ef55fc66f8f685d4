using Microsoft.Extensions.Logging;
using Vivim.Chain.Branches;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Mining;

/// <summary>
/// Submits the transactions of blocks that have left the chain. A pool keeps what it has acknowledged until that is
/// final, so this matters for those that came only in a block, and for those of an abandoned chain.
/// </summary>
internal sealed class TransactionReturn(Submissions submissions, HeadSignal heads, ILogger log, CancellationToken stopping)
{
    /// <summary>Returns the transactions of disconnected blocks that the new branch lacks. It never fails.</summary>
    public Task AfterReorganisation(IReadOnlyList<Block> disconnected) => Run(async () =>
    {
        var view = heads.Current;
        var lost = disconnected.SelectMany(block => block.Transactions)
            .Where(envelope => !view.Holds(envelope.IdOn(view.Tip.ChainId), envelope));
        await Submit(lost);
    });

    /// <summary>
    /// Returns those of an abandoned chain in rounds, because a follow is refused until its sender's registration is
    /// final again. Deletes that chain only if all of them have returned. It never fails.
    /// </summary>
    public Task AfterAdoption(AbandonedChain abandoned, IChainReader present) => Run(async () =>
    {
        while (heads.Current.Choices.Stage == ConflictStage.Rebuilding) await WaitForBlocks(1);
        while (true)
        {
            var round = await Submit(abandoned.ReadLost(present).SelectMany(block => block.Transactions));
            if (round.Waiting == 0)
            {
                log.LogInformation(
                    "of the abandoned branch's transactions, {Committed} are on the chain, and {Refused} no longer fit it",
                    round.Committed,
                    round.Refused);
                if (round.Refused == 0) abandoned.Delete();
                else log.LogWarning("the abandoned blocks stay in {Path}, until you delete it", abandoned.Archive());
                return;
            }

            await WaitForBlocks(heads.Current.Mined.Rules.Depth + 2);
        }
    });

    private async Task Run(Func<Task> work)
    {
        try
        {
            await Task.Run(work, stopping);
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            log.LogWarning(e, "the transactions of another branch cannot be returned to the pool");
        }
        catch (Exception e)
        {
            log.LogDebug(e, "the node stops while it returns transactions to the pool");
        }
    }

    private async Task WaitForBlocks(int count)
    {
        var view = heads.Current;
        var height = view.Head.Height + (ulong)count;
        while (view.Head.Height < height)
        {
            await heads.WaitForMove(view, stopping);
            view = heads.Current;
        }
    }

    private async Task<Tally> Submit(IEnumerable<TransactionEnvelope> transactions)
    {
        var tally = new Tally();
        foreach (var batch in transactions.Chunk(Submissions.MaxBatch))
        {
            foreach (var outcome in await submissions.Submit(caller: "", batch, trace: "", stopping)) tally.Add(outcome);
        }

        return tally;
    }

    private sealed class Tally
    {
        public int Committed { get; private set; }

        /// <summary>
        /// Those that are pending, or that the pool has no room for yet. Each ends when it expires, at the latest.
        /// </summary>
        public int Waiting { get; private set; }

        public int Refused { get; private set; }

        public void Add(SubmitOutcome? outcome)
        {
            if (outcome?.Receipt is not null) Committed++;
            else if (outcome?.Refusal is not { } refusal || IsTemporary(refusal.Reason)) Waiting++;
            else Refused++;
        }

        private static bool IsTemporary(RefusalReason reason) =>
            reason is RefusalReason.PoolFull or RefusalReason.QuotaExceeded or RefusalReason.RegistrationsExceeded;
    }
}
