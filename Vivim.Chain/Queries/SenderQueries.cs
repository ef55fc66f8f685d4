using Akka.Actor;
using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>A sender's nonces, as ledger and pool know them together.</summary>
/// <param name="NextNonce">The first nonce that no committed transaction has used.</param>
/// <param name="NextFreeNonce">The first nonce that no committed or pending transaction has used.</param>
/// <param name="Pending">The sender's transactions in the pool.</param>
public sealed record SenderNonces(ulong NextNonce, ulong NextFreeNonce, int Pending, ulong Height);

/// <summary>What a transaction would do after a height.</summary>
/// <param name="Outcome">What a submission would answer.</param>
/// <param name="Receipt">What its execution would give, or has given if it is committed. Null if it would be refused.</param>
public sealed record Simulation(SubmitOutcome Outcome, Receipt? Receipt, IReadOnlyList<LedgerEvent> Events, ulong Height);

/// <summary>Answers what a sender asks before it signs. Each query may be refused with POOL_SILENT.</summary>
public sealed class SenderQueries(StateReads reads, BlockQueries blocks, PoolRoute pool, TimeProvider clock)
{
    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(10);

    /// <summary>A sender's next nonces.</summary>
    /// <exception cref="CallRefusedException">NODE_BEHIND: the pool is ahead of this node's ledger.</exception>
    public async Task<SenderNonces> Nonces(string caller, Did sender, CancellationToken cancellation)
    {
        // A transaction moves from the pool to the ledger. Asking in that order, and at no lower height, cannot miss it.
        var found = await Ask<NonceFound>(new FindNonce(PoolPartitions.Of(sender), sender), cancellation);
        await blocks.Require(found.Height, cancellation);
        var (next, height, _) = await reads.Read(
            caller, prove: false, state => AccountRecord.FromState(state.Get(StateKey.Account(sender))).Nonce, cancellation);
        return new SenderNonces(next, Math.Max(next, found.NextFreeNonce), found.Pending, height);
    }

    /// <summary>Judges and executes a transaction on the latest state, and changes nothing. Its signature is ignored.</summary>
    public async Task<Simulation> Simulate(string caller, Transaction transaction, CancellationToken cancellation)
    {
        var (simulation, poolHeight) = await SimulateOnce(caller, transaction, cancellation);
        if (poolHeight > simulation.Height)
        {
            // The pool forgets a sender whose transactions are committed, and has then judged by an outdated account.
            await blocks.Require(poolHeight, cancellation);
            (simulation, _) = await SimulateOnce(caller, transaction, cancellation);
        }

        // A refusal would make the sender sign a committed action again.
        return simulation.Outcome.Refusal is not null && await blocks.FindReceipt(caller, transaction.Id, cancellation) is { } receipt
            ? simulation with { Outcome = new SubmitOutcome(transaction.Id, receipt, null), Receipt = receipt }
            : simulation;
    }

    private async Task<(Simulation, ulong PoolHeight)> SimulateOnce(string caller, Transaction transaction, CancellationToken cancellation)
    {
        var ((account, refusal, result), height, _) = await reads.Read(caller, prove: false, Execute, cancellation);
        if (result is null) return (new Simulation(new SubmitOutcome(transaction.Id, null, refusal), null, [], height), height);
        var question = new SimulateAdmission(PoolPartitions.Of(transaction.Sender), transaction, account, caller);
        var (outcome, poolHeight) = await Ask<AdmissionSimulated>(question, cancellation);
        var receipt = outcome.Refusal is null ? result.Receipts[0] : null;
        return (new Simulation(outcome, receipt, [.. result.Events.Take(receipt?.EventCount ?? 0)], height), poolHeight);

        (AccountRecord, Refusal?, ExecutionResult?) Execute(StateView state)
        {
            var sender = new SenderStates(state.Unproven, state.Tip).Of(transaction);
            var wrong = InclusionRules.CheckAlone(transaction, sender, state.Tip.ChainId, BlockTerms.After(state.Tip));
            return (sender.Account, wrong, wrong is null ? state.Simulate(transaction, clock.GetUtcNow().ToUnixTimeMilliseconds()) : null);
        }
    }

    /// <summary>A call keeps its place until the pool has answered, so that no questions pile up before the pool.</summary>
    private async Task<T> Ask<T>(IPoolMessage question, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return await pool.Region.AskPool<T>(question, PoolLimit, CancellationToken.None);
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.PoolSilent.Because();
        }
    }
}
