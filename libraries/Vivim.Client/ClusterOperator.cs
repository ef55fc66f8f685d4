using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Administers a cluster through one of its nodes, using an operator's key. Each call carries a token that the key has signed for the
/// node's chain. A token is reused for a minute. Every method throws <see cref="VivimException"/> with TOKEN_… or NOT_AN_OPERATOR if the
/// node denies access. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed partial class ClusterOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Cluster.ClusterClient cluster;
    private readonly V1.Supervision.SupervisionClient supervision;
    private readonly V1.Logs.LogsClient logs;

    internal ClusterOperator(
        TokenCalls calls, V1.Cluster.ClusterClient cluster, V1.Supervision.SupervisionClient supervision, V1.Logs.LogsClient logs)
    {
        this.calls = calls;
        this.cluster = cluster;
        this.supervision = supervision;
        this.logs = logs;
    }

    /// <summary>The members, as the node sees them.</summary>
    public Task<V1.ClusterShowResponse> ShowAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.ShowAsync(new V1.ClusterShowRequest(), o), cancellationToken);

    /// <summary>Gets the node's view of its own status in the cluster.</summary>
    public Task<V1.ClusterStatusResponse> GetStatusAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.StatusAsync(new V1.ClusterStatusRequest(), o), cancellationToken);

    /// <summary>Gets the cluster's leader.</summary>
    public Task<V1.ClusterLeaderResponse> GetLeaderAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.LeaderAsync(new V1.ClusterLeaderRequest(), o), cancellationToken);

    /// <summary>Asks a member to leave gracefully. Does not wait until it has left.</summary>
    /// <param name="node">The member's name or address, as <see cref="ShowAsync"/> returns it.</param>
    /// <exception cref="VivimException">An access error, or MEMBER_UNKNOWN.</exception>
    public Task<V1.ClusterLeaveResponse> LeaveAsync(string node, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.LeaveAsync(new V1.ClusterLeaveRequest { Node = node }, o), cancellationToken);

    /// <summary>Declares a member dead.</summary>
    /// <param name="node">The member's name or address, as <see cref="ShowAsync"/> returns it.</param>
    /// <param name="force">Whether to declare the member dead even if it is up and reachable.</param>
    /// <exception cref="VivimException">An access error, MEMBER_UNKNOWN or MEMBER_IS_UP.</exception>
    public Task<V1.ClusterDownResponse> DownAsync(string node, bool force = false, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.DownAsync(new V1.ClusterDownRequest { Node = node, Force = force }, o), cancellationToken);

    /// <summary>Declares dead every member that the node cannot reach.</summary>
    public Task<V1.ClusterDownUnreachableResponse> DownUnreachableAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.DownUnreachableAsync(new V1.ClusterDownUnreachableRequest(), o), cancellationToken);

    /// <summary>Lists the nodes and what runs on each.</summary>
    public Task<V1.ListNodesResponse> ListNodesAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.ListNodesAsync(new V1.ListNodesRequest(), o), cancellationToken);

    /// <summary>Lists the node's missing backups, and the operators whose loss would stop the chain.</summary>
    public Task<V1.ListRisksResponse> ListRisksAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.ListRisksAsync(new V1.ListRisksRequest(), o), cancellationToken);

    /// <summary>Shows what uses each node's disk, what bounds it, and when it will be full.</summary>
    public Task<V1.ShowStorageResponse> ShowStorageAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.ShowStorageAsync(new V1.ShowStorageRequest(), o), cancellationToken);

    /// <summary>Stops expecting a node that <see cref="ListNodesAsync"/> reports as missing.</summary>
    /// <exception cref="VivimException">An access error, MEMBER_UNKNOWN or DATABASE_UNAVAILABLE.</exception>
    public Task<V1.ForgetNodeResponse> ForgetNodeAsync(string node, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => cluster.ForgetNodeAsync(new V1.ForgetNodeRequest { Node = node }, o), cancellationToken);
}
