using Vivim.Protocol.Blocks;

namespace Vivim.Chain.Ledger;

/// <summary>
/// Verifies a block's signatures ahead of the ledger, which then finds them in <see cref="VerifiedSignatures"/>.
/// Every admission reads the ledger, and would otherwise wait for a whole block's signatures. Used by one thread.
/// </summary>
internal sealed class BlockPreverifier(VerifiedSignatures verified, string chainId)
{
    private Task last = Task.CompletedTask;

    /// <summary>Verifies up to the first wrong signature. Blocks take turns, because several validators may bring the same one.</summary>
    public Task Verify(Block block)
    {
        last = last.ContinueWith(
            _ => VerifyNow(block), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        return last;
    }

    private void VerifyNow(Block block)
    {
        // This thread takes part, so a thread of the pool stays free for votes and admissions.
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.For(0, block.Transactions.Count, options, (i, loop) =>
        {
            if (!verified.Verify(block.Transactions[i], chainId)) loop.Stop();
        });
    }
}
