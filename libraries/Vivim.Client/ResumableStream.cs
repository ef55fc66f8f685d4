using System.Runtime.CompilerServices;
using Grpc.Core;
using Vivim.Protocol.Errors;

namespace Vivim.Client;

/// <summary>Reads a server stream, and reopens it where it stopped if the connection breaks.</summary>
internal static class ResumableStream
{
    /// <summary>How long a finite stream may deliver nothing. A real node scans millions of blocks in that time.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Yields the items of successive calls. <paramref name="open"/> starts a call at the reader's current position. Items near a reconnect
    /// can arrive twice.
    /// </summary>
    /// <param name="endless">Whether the caller watches the chain. If so, the end of a stream counts as a broken connection.</param>
    /// <exception cref="VivimException">
    /// The node refused the call, was unreachable for 5 minutes, or sent nothing for <see cref="StallLimit"/>.
    /// </exception>
    public static async IAsyncEnumerable<T> ReadAsync<T>(
        Func<CancellationToken, ValueTask<CallAttempt>> begin,
        Func<CallOptions, AsyncServerStreamingCall<T>> open,
        bool endless,
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var backoff = new Backoff(time);
        var attempt = await begin(cancellationToken).ConfigureAwait(false);
        var hasDelivered = false;
        while (true)
        {
            using var call = open(attempt.Options);
            var node = attempt.Node.Address;
            var failure = new VivimException(
                VivimException.Unreachable, $"the node at {node.OriginalString} ends the stream again and again; look at its log");
            while (true)
            {
                bool more;
                try
                {
                    var next = call.ResponseStream.MoveNext(cancellationToken);
                    more = await (endless ? next : next.WaitAsync(StallLimit, time, cancellationToken))
                        .ConfigureAwait(false);
                }
                catch (TimeoutException)
                {
                    throw Stalled(node);
                }
                catch (RpcException e) when (cancellationToken.IsCancellationRequested)
                {
                    throw new OperationCanceledException("the stream was cancelled", e, cancellationToken);
                }
                catch (RpcException e)
                {
                    failure = attempt.Fail(e);
                    // The cursor is from another node, which this one may not have caught up with.
                    var isBehind = hasDelivered && IsInFuture(failure) && attempt.TryAvoidNode();
                    if (!failure.IsTransient && !isBehind) throw failure;
                    break;
                }

                if (!more && !endless) yield break;
                if (!more) break;
                backoff.Progress();
                hasDelivered = true;
                yield return call.ResponseStream.Current;
            }

            if (!await backoff.TryWaitAsync(cancellationToken, failure.RetryAfter).ConfigureAwait(false)) throw failure;
            attempt = await AwaitNodeAsync(begin, backoff, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Begins an attempt, and waits while none of several nodes serves.</summary>
    public static async Task<CallAttempt> AwaitNodeAsync(
        Func<CancellationToken, ValueTask<CallAttempt>> begin, Backoff backoff, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await begin(cancellationToken).ConfigureAwait(false);
            }
            catch (VivimException e) when (e.IsTransient)
            {
                if (!await backoff.TryWaitAsync(cancellationToken).ConfigureAwait(false)) throw;
            }
        }
    }

    /// <summary>Creates the exception to throw after <see cref="StallLimit"/>.</summary>
    public static VivimException Stalled(Uri node) => new(
        "STREAM_STALLED",
        $"the node at {node.OriginalString} has found nothing for {StallLimit.TotalMinutes:0} minutes "
        + "and does not come to an end: ask another one");

    private static bool IsInFuture(VivimException failure) =>
        failure.Reason == ErrorReason.CursorInFuture.Name || failure.Reason == ErrorReason.HeightInFuture.Name;
}
