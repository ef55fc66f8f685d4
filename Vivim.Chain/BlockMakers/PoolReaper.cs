using Vivim.Chain.Pool;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.BlockMakers;

/// <summary>Fetches about one block's worth of transactions from the pool's partitions, however long their backlog is.</summary>
internal static class PoolReaper
{
    /// <summary>A block that is fuller than this is not worth a second request.</summary>
    private const double FullEnough = 0.75;

    /// <summary>
    /// Asks each partition for an equal share. If that leaves much room, those that have filled theirs divide the block among them.
    /// </summary>
    /// <param name="ask">Answers with no transactions if the partition is silent.</param>
    /// <returns>The answer of each partition.</returns>
    public static async Task<Reaped[]> Collect(int maxTransactions, long maxBytes, Func<Reap, Task<Reaped>> ask)
    {
        var requests = Enumerable.Range(0, PoolPartitions.Count)
            .Select(partition => new Reap(partition, maxTransactions, maxBytes) { Shares = PoolPartitions.Count })
            .ToList();
        var reaped = await Task.WhenAll(requests.Select(ask));
        var isFull = reaped.Sum(one => one.Transactions.Count) >= FullEnough * maxTransactions
            || reaped.Sum(CountBytes) >= FullEnough * maxBytes;
        var busy = requests.FindAll(request => FillsShare(reaped[request.Partition], request));
        if (isFull || busy.Count == PoolPartitions.Count) return reaped;

        await Task.WhenAll(busy.Select(async request =>
        {
            var more = await ask(request with { Shares = busy.Count });
            if (more.Transactions.Count > 0) reaped[request.Partition] = more;
        }));
        return reaped;
    }

    /// <summary>
    /// Takes one transaction from each partition in turn, so that no partition fills a block while another has transactions. The order
    /// within a partition is preserved.
    /// </summary>
    public static IEnumerable<TransactionEnvelope> Interleave(IReadOnlyList<Reaped> reaped)
    {
        var longest = reaped.Max(partition => partition.Transactions.Count);
        for (var i = 0; i < longest; i++)
        {
            foreach (var partition in reaped)
            {
                if (i < partition.Transactions.Count) yield return partition.Transactions[i];
            }
        }
    }

    private static bool FillsShare(Reaped reaped, Reap request) =>
        reaped.Transactions.Count * (long)request.Shares >= request.MaxTransactions
        || (CountBytes(reaped) + TransactionEnvelope.MaxBodySize + TransactionEnvelope.Overhead) * request.Shares > request.MaxBytes;

    private static long CountBytes(Reaped reaped) => reaped.Transactions.Sum(envelope => (long)envelope.Size);
}
