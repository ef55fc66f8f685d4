using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Grpc.Core;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The node's answer to one transaction: durably accepted, or refused with a reason. Exactly one of the two is set.</summary>
public readonly record struct Submission(TransactionEnvelope Transaction, V1.SubmitResponse? Accepted, V1.Refused? Refused);

/// <summary>
/// Streams transactions to a node and survives broken connections.
/// Keeps each transaction until the node answers it, so that a reconnect resends identical bytes in the original order.
/// </summary>
public sealed class SubmitPipeline : IDisposable
{
    /// <summary>The maximum number of unanswered transactions, whether sent or about to be sent.</summary>
    public const int MaxUnanswered = 4_096;

    private readonly Func<CallOptions, AsyncDuplexStreamingCall<V1.SubmitRequest, V1.SubmitManyResponse>> open;
    private readonly NodeSelector nodes;
    private readonly Backoff backoff;
    private readonly Channel<TransactionEnvelope> input = Channel.CreateBounded<TransactionEnvelope>(MaxUnanswered);
    private readonly SemaphoreSlim places = new(MaxUnanswered);
    private readonly Lock gate = new();
    private readonly Queue<TransactionEnvelope> unanswered = new();
    private TimeSpan? retryAfter;

    internal SubmitPipeline(
        Func<CallOptions, AsyncDuplexStreamingCall<V1.SubmitRequest, V1.SubmitManyResponse>> open,
        NodeSelector nodes,
        Backoff backoff)
    {
        this.open = open;
        this.nodes = nodes;
        this.backoff = backoff;
    }

    internal async IAsyncEnumerable<Submission> RunAsync(
        IAsyncEnumerable<TransactionEnvelope> transactions, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pump = Task.Run(() => PumpAsync(transactions, stop.Token), CancellationToken.None);
        try
        {
            while (!IsFinished())
            {
                await foreach (var submission in StreamOnceAsync(cancellationToken).ConfigureAwait(false))
                    yield return submission;
                if (IsFinished()) break;
                if (await backoff.TryWaitAsync(cancellationToken, retryAfter).ConfigureAwait(false)) continue;
                var message = $"the node at {nodes.Current.OriginalString} has answered no transaction for too long; look at its log";
                throw new VivimException(VivimException.Unreachable, message);
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await pump.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await pump.ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => places.Dispose();

    /// <summary>True when the source has completed or failed, and the node has answered all its transactions.</summary>
    private bool IsFinished()
    {
        lock (gate) return input.Reader.Completion.IsCompleted && unanswered.Count == 0;
    }

    private async Task PumpAsync(IAsyncEnumerable<TransactionEnvelope> transactions, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var transaction in transactions.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                await places.WaitAsync(cancellationToken).ConfigureAwait(false);
                await input.Writer.WriteAsync(transaction, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            input.Writer.Complete();
        }
    }

    /// <summary>Yields the answers from one connection, until every transaction is answered or the connection breaks.</summary>
    private async IAsyncEnumerable<Submission> StreamOnceAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var attempt = await ResumableStream.AwaitNodeAsync(nodes.BeginAsync, backoff, stop.Token).ConfigureAwait(false);
        using var call = open(attempt.Options);
        var sending = SendAsync(call.RequestStream, stop.Token);
        try
        {
            while (await AnsweredAsync(attempt, call.ResponseStream, cancellationToken).ConfigureAwait(false) is { } submission)
            {
                backoff.Progress();
                yield return submission;
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task SendAsync(IClientStreamWriter<V1.SubmitRequest> requests, CancellationToken cancellationToken)
    {
        TransactionEnvelope[] resent;
        lock (gate) resent = [.. unanswered];
        foreach (var transaction in resent) await WriteAsync(transaction).ConfigureAwait(false);
        while (await input.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            TransactionEnvelope? transaction;
            lock (gate)
            {
                if (!input.Reader.TryRead(out transaction)) continue;
                unanswered.Enqueue(transaction);
            }

            await WriteAsync(transaction).ConfigureAwait(false);
        }

        await requests.CompleteAsync().ConfigureAwait(false);

        // If the node ends the call during a write, HttpClient may wait for ever for HTTP/2 credit, and ignore the token.
        Task WriteAsync(TransactionEnvelope transaction) =>
            requests.WriteAsync(new() { Transaction = transaction.ToMessage() }, cancellationToken).WaitAsync(cancellationToken);
    }

    /// <summary>The next answer; null at the stream's end or when the connection broke.</summary>
    private async Task<Submission?> AnsweredAsync(
        CallAttempt attempt, IAsyncStreamReader<V1.SubmitManyResponse> responses, CancellationToken cancellationToken)
    {
        retryAfter = null;
        try
        {
            if (!await responses.MoveNext(cancellationToken).ConfigureAwait(false)) return null;
        }
        catch (RpcException e) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException("the submission was cancelled", e, cancellationToken);
        }
        catch (RpcException e)
        {
            var failure = attempt.Fail(e);
            if (!failure.IsTransient) throw failure;
            retryAfter = failure.RetryAfter;
            return null;
        }

        // A node without its database says so inside a healthy stream. Another node may still have it.
        if (responses.Current.Refused?.Reason == ErrorReason.OutcomeUnknown.Name && attempt.TryAvoidNode()) return null;

        TransactionEnvelope transaction;
        lock (gate)
        {
            if (!unanswered.TryDequeue(out transaction!))
                throw new VivimException("UNEXPECTED_ANSWER", "the node answered a transaction that was not sent");
        }

        places.Release();
        var answer = responses.Current;
        return new Submission(transaction, answer.Accepted, answer.Refused);
    }
}
