using Akka.Actor;
using Vivim.Chain.Branches;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>What became of a transaction.</summary>
/// <param name="Position">Where it is in the chain; null where it is not.</param>
/// <param name="Receipt">Where it was committed while the query waited; else it is to be read at its position.</param>
/// <param name="Pool">What the pool knows of it; null where it is in the chain.</param>
public readonly record struct TransactionOutcome(TransactionPosition? Position, Receipt? Receipt, PoolTransactionState? Pool);

/// <summary>
/// Finds a transaction in the chain or the pool, and waits for it cheaply. See <see cref="TransactionWaits"/> and <see cref="PoolLookup"/>.
/// </summary>
public sealed class TransactionQuery(IChainReader chain, PoolLookup pool, TransactionWaits waits, HeightSignal heights, TimeProvider clock)
{
    /// <summary>After this long a wait asks the pool again: a transaction that has expired or was dropped is in no block.</summary>
    public static readonly TimeSpan LookPause = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A mined chain's branch. A transaction on it is pending, even if it has reached this node only in a block.
    /// </summary>
    public HeadSignal? Heads { get; init; }

    /// <summary>Null if the node makes none. A receipt waits until their log has its block.</summary>
    public IBackups? Backups { get; init; }

    /// <summary>Where the transaction is.</summary>
    /// <param name="wait">Whether to wait while the transaction is pending. Nobody waits for an unknown one.</param>
    /// <param name="limit">When to stop waiting. The outcome is then still pending.</param>
    /// <exception cref="CallRefusedException">POOL_SILENT. NOT_ANSWERED if this node lacks a block for the whole limit.</exception>
    public async Task<TransactionOutcome> Find(Hash256 id, bool wait, TimeSpan limit, CancellationToken cancellation)
    {
        var outcome = await Look(id, wait, limit, cancellation);
        if (Backups is not null && outcome.Position is { } position) await Backups.AwaitBlock(position.Height);
        return outcome;
    }

    private async Task<TransactionOutcome> Look(Hash256 id, bool wait, TimeSpan limit, CancellationToken cancellation)
    {
        var begun = clock.GetTimestamp();
        while (true)
        {
            // Before the look, so that nothing is missed between it and the wait.
            using var watch = waits.Begin(id);
            var known = heights.Current;
            var mined = Heads?.Current.FindBlockOf(id);
            if (chain.Find(id) is { } position) return new TransactionOutcome(position, null, null);
            var found = await FindInPool(id, cancellation);
            if (mined is not null)
            {
                found = new PoolTransactionState(PoolState.Pending, found.Height)
                {
                    Pending = new(mined.Checkpoint.Height),
                };
            }

            var left = limit - clock.GetElapsedTime(begun);
            if (found.State == PoolState.Unknown && found.Height > known)
            {
                // It may have left the pool for a block that has not come here yet.
                if (await heights.Passes(known, left, clock, cancellation)) continue;
                throw ErrorReason.NotAnswered.Because($"this node lacks block {known + 1}, which may hold the transaction: try again");
            }

            if (found.State != PoolState.Pending || !wait) return new TransactionOutcome(null, null, found);
            if (await Ends(watch.Settled, left < LookPause ? left : LookPause, cancellation))
            {
                var receipt = await watch.Settled;
                return new TransactionOutcome(new TransactionPosition(receipt.Height, receipt.Index), receipt, null);
            }

            if (left <= LookPause) return new TransactionOutcome(null, null, found);
        }
    }

    /// <summary>Whether a task ends within a limit.</summary>
    private async Task<bool> Ends(Task task, TimeSpan limit, CancellationToken cancellation)
    {
        try
        {
            await task.WaitAsync(limit > TimeSpan.Zero ? limit : TimeSpan.Zero, clock, cancellation);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private async Task<PoolTransactionState> FindInPool(Hash256 id, CancellationToken cancellation)
    {
        try
        {
            return await pool.Find(id, cancellation);
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.PoolSilent.Because();
        }
    }
}
