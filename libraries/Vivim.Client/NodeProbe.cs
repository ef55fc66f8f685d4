using Grpc.Core;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>A node's status, or else why it has given none.</summary>
internal sealed record NodeProbe(NodeChannel Node, V1.GetStatusResponse? Status, VivimException? Failure)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>How long the other nodes have after the first status. A frozen node delays a choice by this much.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>Asks all nodes at once, and returns a probe for each, in order.</summary>
    /// <param name="isUsable">Whether a status ends the wait for the other nodes.</param>
    public static async Task<NodeProbe[]> RunAsync(
        IReadOnlyList<NodeChannel> nodes, Func<NodeProbe, bool> isUsable, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        return await Task.WhenAll(nodes.Select(AskAsync)).ConfigureAwait(false);

        async Task<NodeProbe> AskAsync(NodeChannel node)
        {
            try
            {
                using var call = new V1.Chain.ChainClient(node.Invoker).GetStatusAsync(new(), cancellationToken: limit.Token);
                var probe = new NodeProbe(node, await call.ResponseAsync.ConfigureAwait(false), null);
                if (isUsable(probe)) limit.CancelAfter(Grace);
                return probe;
            }
            catch (RpcException e)
            {
                var cause = limit.IsCancellationRequested ? new RpcException(new(StatusCode.Unavailable, "", e)) : e;
                return new NodeProbe(node, null, VivimException.From(cause, node.Address));
            }
        }
    }

    /// <summary>Says why two nodes cannot stand in for each other. Null if they can, or if one has not answered.</summary>
    public string? FindDifference(NodeProbe? other)
    {
        if (Status is null || other?.Status is null) return null;
        var both = $"{other.Node.Address.OriginalString} and {Node.Address.OriginalString}";
        if (Status.GenesisHash != other.Status.GenesisHash) return $"{both} have different chains";
        return Status.ClusterId == other.Status.ClusterId ? null : $"{both} belong to different operators";
    }
}
