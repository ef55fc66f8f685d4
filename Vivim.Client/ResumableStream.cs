using System.Runtime.CompilerServices;
using Grpc.Core;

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
        Func<CancellationToken, ValueTask<AsyncServerStreamingCall<T>>> open,
        bool endless,
        Uri node,
        TimeProvider time,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var backoff = new Backoff(time);
        while (true)
        {
            using var call = await open(cancellationToken).ConfigureAwait(false);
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
                    failure = VivimException.From(e, node);
                    if (!failure.IsTransient) throw failure;
                    break;
                }

                if (!more && !endless) yield break;
                if (!more) break;
                backoff.Progress();
                yield return call.ResponseStream.Current;
            }

            if (!await backoff.TryWaitAsync(cancellationToken, failure.RetryAfter).ConfigureAwait(false)) throw failure;
        }
    }

    /// <summary>Creates the exception to throw after <see cref="StallLimit"/>.</summary>
    public static VivimException Stalled(Uri node) => new(
        "STREAM_STALLED",
        $"the node at {node.OriginalString} has found nothing for {StallLimit.TotalMinutes:0} minutes "
        + "and does not come to an end: ask another one");
}
