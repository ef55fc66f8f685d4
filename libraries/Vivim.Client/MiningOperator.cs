using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Resolves one node's finality conflict, using an operator's key. Each node of a cluster needs its own call.
/// <see cref="ClusterOperator"/> describes the tokens and their errors. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class MiningOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Mining.MiningClient mining;

    internal MiningOperator(TokenCalls calls, V1.Mining.MiningClient mining)
    {
        this.calls = calls;
        this.mining = mining;
    }

    /// <summary>Lets the node go on with its own branch. It never follows the other one, whatever work that gains.</summary>
    /// <exception cref="VivimException">NO_CONFLICT, NOT_MINED.</exception>
    public Task<V1.KeepBranchResponse> KeepAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => mining.KeepBranchAsync(new V1.KeepBranchRequest(), o), cancellationToken);

    /// <summary>Chooses the other branch. The node stops, and rebuilds its chain when it starts again.</summary>
    /// <param name="rivalId">The other head's id, as the node's status has it, or at least 8 of its first digits.</param>
    /// <exception cref="VivimException">NO_CONFLICT, NOT_MINED, INVALID_ARGUMENT.</exception>
    public Task<V1.AdoptBranchResponse> AdoptAsync(string rivalId, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => mining.AdoptBranchAsync(new V1.AdoptBranchRequest { RivalId = rivalId }, o), cancellationToken);
}
