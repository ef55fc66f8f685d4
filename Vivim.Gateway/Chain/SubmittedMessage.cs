using System.Runtime.CompilerServices;
using Grpc.Core;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>A client's transaction, of which only the lengths of its fields are checked. Nothing else of the request is kept.</summary>
/// <param name="Envelope">The transaction; null where it is refused.</param>
/// <param name="Refusal">Which field has an impossible length; null where none has.</param>
/// <param name="Held">Bytes that it is charged with, to be disposed when it is answered; null where its call is charged already.</param>
internal readonly record struct SubmittedMessage(TransactionEnvelope? Envelope, Refusal? Refusal, IDisposable? Held)
{
    /// <summary>About what a transaction and its answer occupy beside the body.</summary>
    public const int BesideBody = 512;

    /// <summary>A transaction of a call that has no other.</summary>
    public static SubmittedMessage Of(SignedTransaction? transaction)
    {
        const int max = TransactionEnvelope.MaxBodySize;
        if (transaction is not null && TransactionEnvelope.FromMessage(transaction) is { } envelope) return new(envelope, null, null);
        var refusal = transaction?.Body.Length is > max and var length
            ? Refusal.TooLarge(length, max)
            : new Refusal(RefusalReason.Malformed, "a signed transaction has a body, a signer of 32 bytes and a signature of 64");
        return new SubmittedMessage(null, refusal, null);
    }

    /// <summary>The transactions of a stream. Each is charged before the next is read, so that none waits uncounted for others.</summary>
    /// <param name="take">Takes bytes, and waits for them.</param>
    public static async IAsyncEnumerable<SubmittedMessage> Read(
        IAsyncStreamReader<SubmitRequest> requests,
        Func<long, Task<IDisposable>> take,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var request in requests.ReadAllAsync(cancellation))
        {
            var message = Of(request.Transaction);
            // The reader keeps its request during the wait for bytes.
            request.Transaction = null;
            yield return message with { Held = await take((message.Envelope?.Body.Length ?? 0) + BesideBody) };
        }
    }
}
