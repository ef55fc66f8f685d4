using System.Threading.Channels;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// From an action to its receipt: nonce, expiry, signature and submission.
public sealed partial class Person
{
    /// <summary>Full from the moment that an action asks for its nonce until the pool has it. So no two actions get one nonce.</summary>
    private readonly Channel<bool> nonceInUse = Channel.CreateBounded<bool>(1);

    /// <summary>For each sender, the nonce after the last transaction that this object has had acknowledged.</summary>
    private readonly Dictionary<Did, ulong> afterOwn = [];

    /// <summary>Null before the first action, and after a failure.</summary>
    private volatile Burst? burst;

    /// <summary>Sends any action of the identity, and waits for the receipt.</summary>
    /// <param name="action">A body with only its action set.</param>
    /// <exception cref="VivimException">The node refused the transaction, or the reason is the code of its receipt.</exception>
    public Task<V1.TransactionReceipt> ExecuteAsync(V1.TransactionBody action, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, action, cancellationToken);

    /// <summary>Asks what an action of the identity would do now, or why the node would refuse it. Nothing is signed.</summary>
    /// <param name="action">A body with only its action set.</param>
    public async Task<V1.SimulateResponse> SimulateAsync(V1.TransactionBody action, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var nonce = (await client.GetNonceAsync(Did, cancellationToken).ConfigureAwait(false)).NextFreeNonce;
        return await client.SimulateAsync(Complete(action, Did, nonce, status), key.PublicKey, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Signs actions of the identity with its next free nonces, and sends nothing. Their ids are known from here on.
    /// Save them if they must survive a crash, and pass them to <see cref="VivimClient.CommitAsync"/>.
    /// The nonces are not reserved: send these transactions before you prepare or execute others.
    /// They expire after <see cref="DefaultExpiry"/> slots, which is 17 minutes or more on a chain with default parameters.
    /// </summary>
    /// <param name="actions">Bodies with only their action set.</param>
    /// <exception cref="VivimException">MALFORMED or TOO_LARGE: no node would take one of the actions.</exception>
    public async Task<IReadOnlyList<Transaction>> PrepareAsync(
        IEnumerable<V1.TransactionBody> actions, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var first = (await client.GetNonceAsync(Did, cancellationToken).ConfigureAwait(false)).NextFreeNonce;
        return [.. actions.Select((action, index) => Decode(Sign(Complete(action, Did, first + (ulong)index, status))))];
    }

    /// <summary>Signs a body unchanged. The caller must set the chain id, sender, nonce and expiry.</summary>
    public TransactionEnvelope Sign(V1.TransactionBody body) => TransactionEnvelope.Sign(body, key);

    private Task<V1.TransactionReceipt> ExecuteNextAsync(Did sender, V1.TransactionBody action, CancellationToken cancellationToken) =>
        ExecuteAsync(sender, _ => Task.FromResult(action), cancellationToken);

    /// <param name="actionFor">Makes the action once its nonce is known.</param>
    private Task<V1.TransactionReceipt> ExecuteAsync(
        Did sender, Func<ulong, Task<V1.TransactionBody>> actionFor, CancellationToken cancellationToken) =>
        ExecuteAsync(sender, actionFor, getDocument: null, cancellationToken);

    /// <param name="getDocument">Gives the document that the action names, which is sent with it.</param>
    private async Task<V1.TransactionReceipt> ExecuteAsync(
        Did sender,
        Func<ulong, Task<V1.TransactionBody>> actionFor,
        Func<byte[]>? getDocument,
        CancellationToken cancellationToken)
    {
        try
        {
            var (transaction, chain) = await SubmitAsync(sender, actionFor, getDocument, cancellationToken).ConfigureAwait(false);
            var receipt = await client.AwaitReceiptAsync(transaction.Id, cancellationToken).ConfigureAwait(false);
            burst?.Continue(client.Now);
            if (receipt.Code != Succeeded) throw new VivimException(receipt.Code, WhyFailed(receipt));

            client.Keep(chain.GenesisHash, transaction, key, getDocument?.Invoke());
            return receipt;
        }
        catch
        {
            burst = null;
            throw;
        }
    }

    /// <returns>The acknowledged transaction, and the status for which it was signed.</returns>
    private async Task<(Transaction Transaction, V1.GetStatusResponse Chain)> SubmitAsync(
        Did sender, Func<ulong, Task<V1.TransactionBody>> actionFor, Func<byte[]>? getDocument, CancellationToken cancellationToken)
    {
        await nonceInUse.Writer.WriteAsync(true, cancellationToken).ConfigureAwait(false);
        try
        {
            var own = afterOwn.GetValueOrDefault(sender);
            if (burst is { } running && sender.Method == DidMethod.Vivim && running.Includes(sender, client.Now))
            {
                try
                {
                    return await SendAsync(await actionFor(own).ConfigureAwait(false), own, running).ConfigureAwait(false);
                }
                catch (VivimException e) when (e.Metadata.NextNonce is not null || e.Reason == ErrorReason.Expired.Name)
                {
                    // Another device has acted meanwhile, or the chain is further than expected. No pool has these bytes.
                }
            }

            // A pending transaction from elsewhere may be this very action, from a run that lost its answer. The node then refuses.
            var nonces = await client.AwaitNoncesAsync(sender, cancellationToken).ConfigureAwait(false);
            var nonce = Math.Max(nonces.NextNonce, Math.Min(nonces.NextFreeNonce, own));
            var action = await actionFor(nonce).ConfigureAwait(false);
            if (IsRepeatable(action)) nonce = nonces.NextFreeNonce;
            var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
            return await SendAsync(action, nonce, new Burst(sender, status, client.Now)).ConfigureAwait(false);
        }
        finally
        {
            nonceInUse.Reader.TryRead(out _);
        }

        async Task<(Transaction, V1.GetStatusResponse)> SendAsync(V1.TransactionBody action, ulong nonce, Burst within)
        {
            var transaction = Decode(Sign(Complete(action, sender, nonce, within.Status)));
            var sending = getDocument is null
                ? client.SubmitAsync(transaction.Envelope, cancellationToken)
                : content.PublishAsync(transaction, getDocument(), cancellationToken);
            await sending.ConfigureAwait(false);
            afterOwn[sender] = nonce + 1;
            within.Continue(client.Now);
            burst = within;
            return (transaction, within.Status);
        }
    }

    private static Transaction Decode(TransactionEnvelope envelope) =>
        Transaction.TryDecode(envelope, out var transaction, out var refusal)
            ? transaction
            : throw new VivimException(refusal.Code, refusal.Message);

    /// <summary>
    /// Whether an action may queue behind any pending transaction, because repeating it does no harm. A busy device must
    /// not keep its own removal out, and a validator shares its key with its node's governance worker.
    /// </summary>
    private static bool IsRepeatable(V1.TransactionBody action) =>
        action is { RemoveDevice: not null } or { VoteOnProposal: not null } or { ExecuteProposal: not null }
            or { AppointVoter: not null };

    private V1.TransactionBody Complete(V1.TransactionBody action, Did sender, ulong nonce, V1.GetStatusResponse status) => new(action)
    {
        ChainId = status.ChainId,
        Sender = sender.ToString(),
        Nonce = nonce,
        ExpiryHeight = Math.Min(status.Height + DefaultExpiry, lastHeight > status.Height ? lastHeight : ulong.MaxValue),
        // An addition is the proof of a device's former key, also for readers of 0.2.0, which refuse an unknown field.
        ExpirySlot = status.Slot == 0 || lastHeight > 0 || action.AddDevice is not null ? 0 : status.Slot + DefaultExpiry,
    };
}
