namespace Vivim.Social.Content.Sources;

/// <summary>How far a node looks for a file. Each value includes the values before it.</summary>
internal enum Reach
{
    /// <summary>The members of the cluster.</summary>
    Cluster,

    /// <summary>The configured peers and the peers of validators.</summary>
    ProtectedPeers,

    /// <summary>A few of the other peers.</summary>
    Strangers,

    /// <summary>Many of the other peers, and the author's operator, which the node dials for that.</summary>
    Network,
}
