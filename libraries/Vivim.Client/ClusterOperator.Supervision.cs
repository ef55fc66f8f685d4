using System.Runtime.CompilerServices;
using Grpc.Core;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The calls that report what happens to the cluster's actors and where they run.</summary>
public sealed partial class ClusterOperator
{
    /// <summary>
    /// Streams the supervision events of all nodes in the cluster until cancelled. The stream throws if the node or the connection fails.
    /// The caller decides whether to watch again, and from which point.
    /// </summary>
    /// <exception cref="VivimException">An access error, INVALID_ARGUMENT or NODE_UNREACHABLE.</exception>
    public IAsyncEnumerable<V1.WatchSupervisionResponse> WatchSupervisionAsync(
        V1.WatchSupervisionRequest request, CancellationToken cancellationToken = default) =>
        StreamAsync(o => supervision.Watch(request, o), cancellationToken);

    /// <summary>Lists the paths of the node's current actors.</summary>
    /// <param name="depth">How many levels to list below the start, or 0 for all.</param>
    /// <param name="start">The path to start at, or empty for the root.</param>
    /// <exception cref="VivimException">An access error, or ACTOR_UNKNOWN.</exception>
    public Task<V1.ActorHierarchyResponse> GetActorHierarchyAsync(
        uint depth = 0, string start = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => supervision.ActorHierarchyAsync(new V1.ActorHierarchyRequest { Depth = depth, Start = start }, o), cancellationToken);

    /// <summary>Reports which nodes host the shards of a type.</summary>
    /// <exception cref="VivimException">An access error, or REGION_UNKNOWN.</exception>
    public Task<V1.RegionStatsResponse> GetRegionStatsAsync(string type, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => supervision.RegionStatsAsync(new V1.RegionStatsRequest { Type = type }, o), cancellationToken);

    private async IAsyncEnumerable<T> StreamAsync<T>(
        Func<CallOptions, AsyncServerStreamingCall<T>> open, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var attempt = await calls.BeginAsync(cancellationToken).ConfigureAwait(false);
        using var call = open(attempt.Options);
        while (true)
        {
            try
            {
                if (!await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false)) yield break;
            }
            catch (RpcException e) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException("the stream was cancelled", e, cancellationToken);
            }
            catch (RpcException e)
            {
                throw attempt.Fail(e);
            }

            yield return call.ResponseStream.Current;
        }
    }
}
