using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Administers a cluster's pool through one of its nodes, using an operator's key. <see cref="ClusterOperator"/> describes the tokens and
/// their errors. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class PoolOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Pool.PoolClient pool;

    internal PoolOperator(TokenCalls calls, V1.Pool.PoolClient pool)
    {
        this.calls = calls;
        this.pool = pool;
    }

    /// <summary>Lists one page of the senders with waiting transactions. The sender that occupies the most places comes first.</summary>
    /// <param name="pageSize">At most 1,000, or 0 for the node's default.</param>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    public Task<V1.ListSendersResponse> ListSendersAsync(
        uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => pool.ListSendersAsync(new V1.ListSendersRequest { PageSize = pageSize, PageToken = pageToken }, o), cancellationToken);

    /// <summary>Drops all waiting transactions of a sender.</summary>
    /// <exception cref="VivimException">POOL_SILENT: the sender's partition did not answer, so the outcome is unknown.</exception>
    public Task<V1.DropSenderResponse> DropSenderAsync(Did sender, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => pool.DropSenderAsync(new V1.DropSenderRequest { Did = sender.ToString() }, o), cancellationToken);
}
