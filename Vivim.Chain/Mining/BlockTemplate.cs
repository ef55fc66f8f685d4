using Akka.Actor;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Branches;
using Vivim.Chain.Pool;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Mining;

/// <summary>The transactions for a block on one parent.</summary>
internal sealed record BlockTemplate(Hash256 Parent, IReadOnlyList<TransactionEnvelope> Transactions)
    : INoSerializationVerificationNeeded
{
    public Hash256 TransactionRoot { get; } = Block.TransactionRootOf(Transactions);

    /// <summary>Asks all partitions for what the branch lacks. One that does not answer in time is left out.</summary>
    /// <param name="genesis">Its limits bound a block, whatever proposals have made of them since.</param>
    public static async Task<BlockTemplate> Collect(
        IActorRef pool, BranchView view, ChainParameters genesis, TimeSpan timeout)
    {
        var current = view.Tip.System.Parameters;
        var maxCount = (int)Math.Min(current.MaxBlockTransactions, genesis.MaxBlockTransactions);
        var maxBytes = (long)Math.Min(current.MaxBlockBytes, genesis.MaxBlockBytes);
        var reaped = await PoolReaper.Collect(maxCount, maxBytes, ReapPartition);
        return new BlockTemplate(view.Head.BlockId, Select([.. PoolReaper.Interleave(reaped)], maxCount, maxBytes));

        async Task<Reaped> ReapPartition(Reap reap)
        {
            try
            {
                return await pool.Ask<Reaped>(reap with { Head = view.Head.BlockId }, timeout);
            }
            catch (AskTimeoutException)
            {
                return new Reaped([]);
            }
        }
    }

    /// <summary>Fees matter only if the candidates do not all fit, so only then are they decoded.</summary>
    private static List<TransactionEnvelope> Select(List<TransactionEnvelope> candidates, int maxCount, long maxBytes)
    {
        if (candidates.Count <= maxCount && candidates.Sum(envelope => (long)envelope.Size) <= maxBytes) return candidates;
        var decoded = new List<Transaction>(candidates.Count);
        foreach (var envelope in candidates)
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _)) decoded.Add(transaction);
        }

        var selected = new List<TransactionEnvelope>();
        var bytes = 0L;
        foreach (var transaction in FeeOrder.Sort(decoded, maxCount, maxBytes).Take(maxCount))
        {
            bytes += transaction.Envelope.Size;
            if (bytes > maxBytes) break;
            selected.Add(transaction.Envelope);
        }

        return selected;
    }
}
