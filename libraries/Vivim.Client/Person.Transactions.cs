using System.Threading.Channels;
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
    /// They expire after <see cref="DefaultExpiry"/> heights, which is 17 minutes or more on a chain with default parameters.
    /// </summary>
    /// <param name="actions">Bodies with only their action set.</param>
    /// <exception cref="VivimException">MALFORMED or TOO_LARGE: no node would take one of the actions.</exception>
    public async Task<IReadOnlyList<Transaction>> PrepareAsync(
        IEnumerable<V1.TransactionBody> actions, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var first = (await client.GetNonceAsync(Did, cancellationToken).ConfigureAwait(false)).NextFreeNonce;
        return [.. actions.Select((action, index) => Decode(Sign(Complete(action, Did, first + (ulong)index, status))))];

        static Transaction Decode(TransactionEnvelope envelope) => Transaction.TryDecode(envelope, out var transaction, out var refusal)
            ? transaction
            : throw new VivimException(refusal.Code, refusal.Message);
    }

    /// <summary>Signs a body unchanged. The caller must set the chain id, sender, nonce and expiry.</summary>
    public TransactionEnvelope Sign(V1.TransactionBody body) => TransactionEnvelope.Sign(body, key);

    private Task<V1.TransactionReceipt> ExecuteNextAsync(Did sender, V1.TransactionBody action, CancellationToken cancellationToken) =>
        ExecuteAsync(sender, _ => Task.FromResult(action), cancellationToken);

    /// <param name="actionFor">Makes the action once its nonce is known.</param>
    private Task<V1.TransactionReceipt> ExecuteAsync(
        Did sender, Func<ulong, Task<V1.TransactionBody>> actionFor, CancellationToken cancellationToken) =>
        ExecuteAsync(sender, actionFor, getDocument: null, cancellationToken);

    /// <param name="getDocument">Gives the document that the action names, for the journal.</param>
    private async Task<V1.TransactionReceipt> ExecuteAsync(
        Did sender,
        Func<ulong, Task<V1.TransactionBody>> actionFor,
        Func<byte[]>? getDocument,
        CancellationToken cancellationToken)
    {
        var (envelope, chain) = await SubmitAsync(sender, actionFor, cancellationToken).ConfigureAwait(false);
        var receipt = await client.AwaitReceiptAsync(envelope.IdOn(chain.ChainId), cancellationToken).ConfigureAwait(false);
        if (receipt.Code != Succeeded) throw new VivimException(receipt.Code, WhyFailed(receipt));

        if (Transaction.TryDecode(envelope, out var transaction, out _))
        {
            client.Keep(chain.GenesisHash, transaction, key, getDocument?.Invoke());
        }

        return receipt;
    }

    /// <returns>The acknowledged transaction, and the status for which it was signed.</returns>
    private async Task<(TransactionEnvelope Envelope, V1.GetStatusResponse Chain)> SubmitAsync(
        Did sender, Func<ulong, Task<V1.TransactionBody>> actionFor, CancellationToken cancellationToken)
    {
        await nonceInUse.Writer.WriteAsync(true, cancellationToken).ConfigureAwait(false);
        try
        {
            // A pending transaction from elsewhere may be this very action, from a run that lost its answer. The node then refuses.
            var nonces = await client.AwaitNoncesAsync(sender, cancellationToken).ConfigureAwait(false);
            var own = afterOwn.GetValueOrDefault(sender);
            var nonce = Math.Max(nonces.NextNonce, Math.Min(nonces.NextFreeNonce, own));
            var action = await actionFor(nonce).ConfigureAwait(false);
            if (IsRepeatable(action)) nonce = nonces.NextFreeNonce;
            var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
            var envelope = Sign(Complete(action, sender, nonce, status));
            await client.SubmitAsync(envelope, cancellationToken).ConfigureAwait(false);
            afterOwn[sender] = Math.Max(own, nonce + 1);
            return (envelope, status);
        }
        finally
        {
            nonceInUse.Reader.TryRead(out _);
        }
    }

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
    };
}
