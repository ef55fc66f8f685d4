using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The calls that read the nodes' logs.</summary>
public sealed partial class ClusterOperator
{
    /// <summary>
    /// Streams the newest log records of the cluster's nodes. If the request sets <c>watch</c>, continues with new records until cancelled.
    /// The stream throws if the node or the connection fails.
    /// </summary>
    /// <exception cref="VivimException">An access error, INVALID_ARGUMENT or NODE_UNREACHABLE.</exception>
    public IAsyncEnumerable<V1.TailLogResponse> TailLogAsync(V1.TailLogRequest request, CancellationToken cancellationToken = default) =>
        StreamAsync(o => logs.Tail(request, o), cancellationToken);
}
