using Grpc.Core;

namespace Vivim.Client;

/// <summary>One attempt of a call. Its node is fixed first, because a token is valid at one host only.</summary>
internal sealed class CallAttempt(NodeSelector selector, NodeChannel node, CancellationToken cancellationToken)
{
    public NodeChannel Node => node;

    public Metadata Headers { get; } = [];

    /// <summary>A call with these options goes to <see cref="Node"/>.</summary>
    public CallOptions Options => new(Headers, cancellationToken: cancellationToken);

    /// <summary>Whether the request may take effect twice without harm. <see cref="NodeRouter"/> sets it.</summary>
    public bool IsRepeatable { get; set; }

    /// <summary>Explains a failure. After an outage, the next attempt looks for a better node.</summary>
    public VivimException Fail(RpcException e)
    {
        var failure = VivimException.From(e, node.Address);
        if (failure.IsOutage) selector.Suspect(node, avoid: !failure.IsClusterOutage);
        return failure;
    }

    /// <summary>Has the next attempt prefer another node. Returns false if there is none.</summary>
    public bool TryAvoidNode()
    {
        selector.Suspect(node, avoid: true);
        return selector.HasSeveral;
    }
}
