using Akka.Actor;
using Vivim.Chain.CompactBlocks;
using Vivim.Chain.Ledger;
using Vivim.Chain.Metrics;
using Vivim.Chain.Pool;
using Vivim.Chain.Sync;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>Brings transactions to their pool partitions, and the outcomes back.</summary>
public sealed class Submissions(
    string chainId,
    Func<ChainParameters> present,
    PoolRoute pool,
    HeightSignal heights,
    KnownHeights known,
    AcceptedTransactions accepted,
    TimeProvider clock)
{
    /// <summary>The most transactions of one call.</summary>
    public const int MaxBatch = SubmitTransactions.MaxTransactions;

    /// <summary>Refusals that the next block may take back: the sender may have it from another node already.</summary>
    private static readonly HashSet<RefusalReason> EarlyReasons =
    [
        RefusalReason.SenderUnknown, RefusalReason.SignerNotAuthorized, RefusalReason.ExpiryTooFar, RefusalReason.NonceTooFar,
        RefusalReason.RegistrationUnpaid, RefusalReason.PreviousUnknown, RefusalReason.BalanceTooLow, RefusalReason.TokensMissing,
        RefusalReason.AccountDeleted,
    ];

    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    private readonly SingleSubmissions[] singles =
    [
        .. Enumerable.Range(0, PoolPartitions.Count).Select(_ => new SingleSubmissions(
            message => pool.Region.AskPool<SubmitOutcomes>(message, PoolLimit, CancellationToken.None), clock)),
    ];

    /// <summary>Keeps the envelopes that pass here, for compact blocks. Null without other operators.</summary>
    internal RecentEnvelopes? Recent { get; init; }

    /// <summary>A refusal as its caller gets it. The delay is the time to its retry height, at the fastest pace of blocks.</summary>
    public CallRefusedException Explain(Refusal refusal)
    {
        var blocks = Math.Max(1, (long)(refusal.Metadata.RetryHeight ?? 0) - (long)heights.Current - 1);
        var delay = TimeSpan.FromMilliseconds(Math.Min(blocks * (double)present().BlockIntervalMs, LongestDelay.TotalMilliseconds));
        return ErrorReason.All[refusal.Code].Because(refusal.Message, refusal.Metadata, delay);
    }

    /// <summary>Submits at most <see cref="MaxBatch"/> transactions. An accepted one is durable, unless a peer has sent it.</summary>
    /// <param name="caller">The address that they come from.</param>
    /// <param name="trace">The call's W3C traceparent, or nothing.</param>
    /// <returns>The outcomes, in order. Null where the partition did not answer: the same bytes can be sent again.</returns>
    public async Task<IReadOnlyList<SubmitOutcome?>> Submit(
        string caller, IReadOnlyList<TransactionEnvelope> envelopes, string trace, CancellationToken cancellation)
    {
        var outcomes = new SubmitOutcome?[envelopes.Count];
        var decoded = new List<(int Index, Transaction Transaction)>(envelopes.Count);
        foreach (var (index, envelope) in envelopes.Index())
        {
            if (Transaction.TryDecode(envelope, out var transaction, out var refusal)) decoded.Add((index, transaction));
            else outcomes[index] = new SubmitOutcome(envelope.IdOn(chainId), null, refusal);
        }

        Recent?.Add(decoded.Select(item => item.Transaction));
        await Task.WhenAll(decoded.GroupBy(item => PoolPartitions.Of(item.Transaction.Sender)).Select(async group =>
        {
            foreach (var item in group) accepted.StartTimer(item.Transaction.Id);
            var message = new SubmitTransactions(group.Key, [.. group.Select(item => item.Transaction.Envelope)], heights.Current)
            {
                TraceParent = trace,
                Origin = caller,
            };
            var isSingle = envelopes.Count == 1 && !message.IsFromPeer;
            foreach (var (item, outcome) in group.Zip(await AskPartition(message, isSingle, cancellation)))
            {
                // What is committed already, or never will be, has nothing to wait for.
                if (outcome.Receipt is not null || outcome.Refusal is not null) accepted.Forget(item.Transaction.Id);
                outcomes[item.Index] = outcome;
            }
        }));
        return outcomes;
    }

    /// <summary>Asks for all once more where the next block may be on its way here: the same bytes again do no harm.</summary>
    /// <returns>No outcomes where the partition does not answer.</returns>
    private async Task<IReadOnlyList<SubmitOutcome>> AskPartition(SubmitTransactions message, bool isSingle, CancellationToken cancellation)
    {
        try
        {
            var asking = isSingle
                ? singles[message.Partition].Submit(message).WaitAsync(cancellation)
                : pool.Region.AskPool<SubmitOutcomes>(message, PoolLimit, cancellation);
            var first = (await asking).Outcomes;
            var isEarly = first.Any(outcome => outcome.Refusal is { } refusal && EarlyReasons.Contains(refusal.Reason));
            if (!isEarly || !await known.Reach(message.Height + 1, cancellation)) return first;
            var atNextHeight = message with { Id = Guid.NewGuid(), Height = message.Height + 1 };
            var again = await pool.Region.AskPool<SubmitOutcomes>(atNextHeight, PoolLimit, cancellation);
            // A partition that is busy by now refuses also what it has admitted.
            return [.. first.Zip(again.Outcomes, (earlier, later) => earlier.Refusal is null ? earlier : later)];
        }
        catch (Exception e) when (e is AskTimeoutException or TaskCanceledException { CancellationToken.IsCancellationRequested: false })
        {
            return [];
        }
    }
}
