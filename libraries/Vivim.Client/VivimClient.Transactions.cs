using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Submitting transactions, and learning what became of them.
public sealed partial class VivimClient
{
    /// <summary>Keeps a loop from spinning if a node answers at once where it should wait.</summary>
    private static readonly TimeSpan LeastPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets a sender's next nonce, and the next one that no pending transaction has.</summary>
    public Task<V1.GetNonceResponse> GetNonceAsync(Did sender, CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetNonceAsync(new() { Did = $"{sender}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Asks what a transaction would do now, or why the node would refuse it. Nothing is signed, and nothing changes.</summary>
    /// <param name="body">With its chain id, sender, nonce and expiry.</param>
    /// <param name="signer">The key that would sign.</param>
    public Task<V1.SimulateResponse> SimulateAsync(V1.TransactionBody body, PublicKey signer, CancellationToken cancellationToken = default)
    {
        var request =
            new V1.SimulateRequest { Body = body.ToByteString(), Signer = ByteString.CopyFrom(signer.Bytes), MinHeight = MinHeight };
        return CallAsync(o => chain.SimulateAsync(request, o), cancellationToken);
    }

    /// <summary>Gets the current state of a transaction, as far as the node knows it.</summary>
    public Task<V1.GetTransactionResponse> GetTransactionAsync(Hash256 id, CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetTransactionAsync(new() { Id = $"{id}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>
    /// Submits a transaction, and returns once the node has made it durable.
    /// Without an answer the outcome is unknown, so the client resends the same bytes for up to 5 minutes.
    /// </summary>
    public Task<V1.SubmitResponse> SubmitAsync(TransactionEnvelope transaction, CancellationToken cancellationToken = default) =>
        SubmitAsync(transaction, Backoff.DefaultLimit, cancellationToken);

    /// <summary>
    /// Submits a transaction with a chosen retry period. Another operator may be given the same bytes afterwards.
    /// </summary>
    /// <param name="patience">How long to retry if the node does not answer. Zero makes a single attempt.</param>
    public Task<V1.SubmitResponse> SubmitAsync(
        TransactionEnvelope transaction, TimeSpan patience, CancellationToken cancellationToken = default)
    {
        var request = new V1.SubmitRequest { Transaction = transaction.ToMessage() };
        return CallAsync(o => chain.SubmitAsync(request, o), patience, cancellationToken);
    }

    /// <summary>
    /// Submits many transactions and yields one outcome for each, in order. If the connection breaks, resends the unanswered transactions
    /// for up to 5 minutes. At most <see cref="SubmitPipeline.MaxUnanswered"/> transactions are in flight at a time.
    /// </summary>
    public async IAsyncEnumerable<Submission> SubmitManyAsync(
        IAsyncEnumerable<TransactionEnvelope> transactions, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var pipeline = new SubmitPipeline(chain.SubmitMany, Selector, new Backoff(time));
        await foreach (var submission in pipeline.RunAsync(transactions, cancellationToken).ConfigureAwait(false))
            yield return submission;
    }

    /// <summary>Waits until an acknowledged transaction is in a block. The receipt's code says whether its action succeeded.</summary>
    /// <exception cref="VivimException">
    /// EXPIRED if no block included the transaction by its expiry height. UNKNOWN if the node never saw it. If the pool dropped it, the
    /// reason says why, such as POOL_FULL or DROPPED_BY_OPERATOR. You may resend a dropped transaction unchanged.
    /// </exception>
    public async Task<V1.TransactionReceipt> AwaitReceiptAsync(Hash256 id, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetTransactionRequest { Id = id.ToString(), Wait = true };
        while (true)
        {
            var answer = await CallAsync(o => chain.GetTransactionAsync(request, o), Backoff.DefaultLimit, cancellationToken)
                .ConfigureAwait(false);
            if (answer.State == V1.TransactionState.Committed)
            {
                RequireHeight(answer.Receipt.Height);
                return answer.Receipt;
            }

            if (answer.State == V1.TransactionState.Expired)
                throw new VivimException(
                    "EXPIRED", $"no block took transaction {id} before its expiry height; send it again with a later one");
            if (answer.State == V1.TransactionState.Dropped)
                throw VivimException.From(
                    new(answer.Dropped) { Message = $"the pool has dropped transaction {id}: {answer.Dropped.Message}" });
            if (answer.State == V1.TransactionState.Unknown)
                throw new VivimException("UNKNOWN", $"the node does not know transaction {id}; submit it first");
            await Task.Delay(LeastPause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Gets transactions into blocks, with many pending at once, and returns their receipts in order. A receipt's code may be a failure.
    /// It waits when the node asks for that, as for a spent quota, and resends what a full pool drops.
    /// It never signs again. So each action happens at most once, also if a program repeats the call after a crash.
    /// An honest node ends the wait at the expiry height. Only the cancellation token bounds it with any other node.
    /// </summary>
    /// <param name="transactions">In the order of their nonces, as <see cref="Person.PrepareAsync"/> returns them.</param>
    /// <exception cref="VivimException">
    /// A transaction has expired, or the node refuses it for good. The transactions after a refused one are not sent.
    /// Earlier ones may be committed: ask <see cref="GetTransactionAsync"/> for each before you prepare its action again.
    /// </exception>
    public async Task<IReadOnlyList<V1.TransactionReceipt>> CommitAsync(
        IReadOnlyList<Transaction> transactions, CancellationToken cancellationToken = default)
    {
        var status = Journal is null ? null : await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        foreach (var transaction in transactions)
            await SubmitWhenPossibleAsync(transaction, cancellationToken).ConfigureAwait(false);
        var receipts = new List<V1.TransactionReceipt>();
        while (receipts.Count < transactions.Count)
        {
            try
            {
                var next = transactions[receipts.Count];
                receipts.Add(await AwaitReceiptAsync(next.Id, cancellationToken).ConfigureAwait(false));
                if (status is not null && receipts[^1].Code == Person.Succeeded) Keep(status.GenesisHash, next);
            }
            catch (VivimException e) when (!e.IsTransient && (e.RetryAfter is not null || e.Reason == ErrorReason.NonceGap.Name))
            {
                // A pool drops a sender's transactions from the last one on.
                await Task.Delay(e.RetryAfter ?? LeastPause, time, cancellationToken).ConfigureAwait(false);
                foreach (var dropped in transactions.Skip(receipts.Count))
                    await SubmitWhenPossibleAsync(dropped, cancellationToken).ConfigureAwait(false);
            }
        }

        return receipts;
    }

    /// <summary>Outlasts a pool that is moving between nodes, as a submission does. It does not wait for a node that is absent.</summary>
    internal async Task<V1.GetNonceResponse> AwaitNoncesAsync(Did sender, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(time);
        while (true)
        {
            try
            {
                return await GetNonceAsync(sender, cancellationToken).ConfigureAwait(false);
            }
            catch (VivimException e) when (e.Reason == ErrorReason.PoolSilent.Name || e.Reason == ErrorReason.NodeBehind.Name)
            {
                if (!await backoff.TryWaitAsync(cancellationToken).ConfigureAwait(false)) throw;
            }
        }
    }

    /// <summary>The transaction's expiry ends the retries, because the node then refuses it for good.</summary>
    private async Task SubmitWhenPossibleAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await SubmitAsync(transaction.Envelope, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (VivimException e) when (e is { IsTransient: false, RetryAfter: { } delay })
            {
                await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
