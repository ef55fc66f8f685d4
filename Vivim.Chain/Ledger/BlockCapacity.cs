using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Ledger;

/// <summary>
/// Estimates how many transactions this node's ledger commits within a block interval. A larger block would be no faster
/// per transaction, and everybody who comes later would wait for it. Network delays do not count, because a smaller block
/// would not shorten them. One thread observes, and any thread may read.
/// </summary>
public sealed class BlockCapacity
{
    /// <summary>The estimate never falls below this, however slow a block was.</summary>
    internal const int MinTransactions = 1_024;

    /// <summary>A smaller block shows its fixed costs rather than those of its transactions.</summary>
    private const int MinObserved = MinTransactions / 2;

    /// <summary>
    /// The share of an interval for the ledger. The rest is for building the block and voting on it.
    /// A smaller share leaves cores idle under overload, and a larger one keeps a quiet sender waiting for over three intervals.
    /// </summary>
    private const double LedgerShare = 0.7;

    private double msPerTransaction;

    /// <summary>Notes how long the ledger took to validate, execute and store a block.</summary>
    public void Observe(int transactions, TimeSpan elapsed)
    {
        if (transactions < MinObserved) return;
        var latest = elapsed.TotalMilliseconds / transactions;
        Volatile.Write(ref msPerTransaction, msPerTransaction == 0 ? latest : (msPerTransaction + latest) / 2);
    }

    /// <summary>The transactions for the next block. It is the chain's limit until a large block was observed.</summary>
    public int GetTransactions(ChainParameters parameters)
    {
        var inTime = LedgerShare * parameters.BlockIntervalMs / Volatile.Read(ref msPerTransaction);
        return (int)Math.Min(parameters.MaxBlockTransactions, Math.Max(MinTransactions, inTime));
    }
}
