using Vivim.Agents.Persistence;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Accounts;

/// <summary>An action that may depend on its nonce, as a post's document does.</summary>
/// <param name="Create">Returns a body with only its action set.</param>
internal sealed record ChainAction(Func<ulong, Task<V1.TransactionBody>> Create)
{
    /// <summary>Creates an action that is the same for every nonce.</summary>
    public ChainAction(V1.TransactionBody body)
        : this(_ => Task.FromResult(body))
    {
    }

    /// <summary>Cleans up after a body that can never take effect.</summary>
    public Func<V1.TransactionBody, Task> Discard { get; init; } = _ => Task.CompletedTask;
}

/// <summary>A committed transaction.</summary>
internal sealed record SentAction(Hash256 Id, ReceiptCode Code)
{
    public NothingDoneException ToFailure() => new($"the transaction {Id} has failed with {UpperSnakeCase.Of($"{Code}")}");
}

/// <summary>
/// Sends an action at most once for each idempotency key, across crashes and nodes. It stores a transaction before it
/// sends it, and signs another only when the chain can no longer include the first. Thread-safe.
/// </summary>
internal sealed class DurableSender(IChain chain, AgentStore store)
{
    private const string Caller = "agents";

    /// <summary>Whether the same transaction may commit despite a refusal.</summary>
    public static bool MayStillCommit(CallRefusedException refusal) =>
        refusal.Reason.IsTemporary || refusal.Reason == ErrorReason.NonceGap;

    /// <summary>Sends the action unless this key has sent it, and waits for the receipt.</summary>
    /// <exception cref="NothingDoneException">The chain will not include it.</exception>
    /// <exception cref="CallRefusedException">It may still commit. Call again with the same key.</exception>
    public async Task<SentAction> Send(
        ChainAccount account, string key, ChainAction action, CancellationToken cancellation)
    {
        var envelope = await store.Read(tables => tables.Transactions.Find(key), cancellation)
            ?? await SignAndStore(account, key, action, replaced: null, cancellation);
        while (true)
        {
            var id = envelope.IdOn(chain.Genesis.ChainId);
            var body = V1.TransactionBody.Parser.ParseFrom(envelope.Body.Span);
            CallRefusedException refusal;
            try
            {
                return await Conclude(new SentAction(id, await account.Submit(envelope, cancellation)), action, body);
            }
            catch (CallRefusedException e) when (!MayStillCommit(e))
            {
                refusal = e;
            }

            // The pool may also refuse what is committed. This read makes the ledger catch up with the pool.
            var nonces = await chain.Sending.Nonces(Caller, account.Did, cancellation);
            if (await chain.Blocks.FindReceipt(Caller, id, cancellation) is { } receipt)
            {
                return await Conclude(new SentAction(id, receipt.Code), action, body);
            }

            if (nonces.NextNonce > body.Nonce && chain.Blocks.SizeOf(account.GetFirstHeight(body)) == 0)
            {
                throw ErrorReason.OutcomeUnknown.Because(
                    $"this node no longer has the blocks that may include transaction {id}");
            }

            if (nonces.NextNonce > body.Nonce || nonces.Height >= body.ExpiryHeight)
            {
                await action.Discard(body);
                envelope = await SignAndStore(account, key, action, envelope, cancellation);
            }
            else if (refusal.Reason == ErrorReason.NonceConflict)
            {
                // Another operator's pool may hold ours, so only a block decides who gets the nonce.
                await chain.State.WaitAbove(nonces.Height, cancellation);
            }
            else
            {
                await action.Discard(body);
                throw new NothingDoneException(refusal.Message, refusal);
            }
        }
    }

    private static async Task<SentAction> Conclude(SentAction sent, ChainAction action, V1.TransactionBody body)
    {
        if (sent.Code != ReceiptCode.Ok) await action.Discard(body);
        return sent;
    }

    /// <returns>The key's transaction, which is another node's if that one was faster.</returns>
    private async Task<TransactionEnvelope> SignAndStore(
        ChainAccount account, string key, ChainAction action, TransactionEnvelope? replaced, CancellationToken cancellation)
    {
        var nonces = await chain.Sending.Nonces(Caller, account.Did, cancellation);
        var body = await action.Create(nonces.NextFreeNonce);
        var signed = account.Sign(body, new AccountPosition(nonces.NextFreeNonce, nonces.Height));
        var stored = await store.Write(tables => tables.Transactions.Exchange(key, replaced, signed));
        if (stored != signed) await action.Discard(body);
        return stored;
    }
}
