using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Sync;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;

namespace Vivim.Chain.Queries;

/// <summary>What the ledger says of itself.</summary>
/// <param name="CertifiedHeight">The height whose state can be proven; null before the first block, as its root is.</param>
/// <param name="NextRulesHeight">Where the next rules-version begins; null where that is not decided.</param>
public sealed record LedgerStatus(ChainTip Tip, ulong? CertifiedHeight, Hash256? CertifiedRoot, long StateKeys, ulong? NextRulesHeight);

/// <summary>Where a node is.</summary>
/// <param name="Ledger">The ledger's last answer; null where it has never answered.</param>
/// <param name="Sync">Null where synchronisation does not answer.</param>
/// <param name="PoolSilent">Partitions that did not answer, and so are not in <paramref name="PoolPending"/>.</param>
public sealed record ChainStatus(ulong Oldest, ulong Newest, LedgerStatus? Ledger, SyncProgress? Sync, long PoolPending, int PoolSilent);

/// <summary>Tells where the node is, once for all who ask at about the same time.</summary>
public sealed class StatusQuery
{
    /// <summary>How long an actor may take. What is known is told without one that takes longer, or does not answer at all.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    /// <summary>How old a status may be: the height is always the newest, what waits in the pool changes all the time.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromMilliseconds(200);

    private readonly IChainReader chain;
    private readonly SharedAnswer<ChainStatus> shared;
    private volatile LedgerStatus? last;

    internal StatusQuery(IActorRef ledger, IActorRef sync, PoolRoute pool, IChainReader chain, TimeProvider clock)
    {
        this.chain = chain;
        shared = new SharedAnswer<ChainStatus>(() => Ask(ledger, sync, pool.Region), FreshFor, clock);
    }

    /// <summary>The status, without waiting for what is slow or dead.</summary>
    public Task<ChainStatus> Read(CancellationToken cancellation) => shared.Get(chain.Heights().Newest, cancellation);

    private async Task<ChainStatus> Ask(IActorRef ledger, IActorRef sync, IActorRef pool)
    {
        var counting = pool.AskAnswering<PendingCount>(partition => new CountPending(partition), CancellationToken.None);
        var syncing = InTime(limit => sync.Ask<SyncProgress>(new ReadSyncProgress(), limit));
        var own = last = await InTime(limit => ledger.Read(Describe, limit)) ?? last;
        var (oldest, newest) = chain.Heights();
        var counts = await counting;
        return new ChainStatus(oldest, newest, own, await syncing, counts.Sum(count => count.Count), PoolPartitions.Count - counts.Count);
    }

    private static LedgerStatus Describe(NodeLedger ledger) =>
        new(ledger.Tip, ledger.CertifiedHeight, ledger.CertifiedRoot, ledger.KeyCount, ExecutionRules.NextActivation(ledger.State));

    /// <summary>An actor's answer; null where there is none in time.</summary>
    private static async Task<T?> InTime<T>(Func<CancellationToken, Task<T>> ask)
        where T : class
    {
        using var limit = new CancellationTokenSource(AnswerLimit);
        try
        {
            return await ask(limit.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or AskTimeoutException)
        {
            return null;
        }
    }
}
