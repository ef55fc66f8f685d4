namespace Vivim.Protocol.Peers;

/// <summary>
/// Identifies another node. A cluster member is named by its remoting address, and an outsider by the name that its link assigns.
/// </summary>
public readonly record struct PeerId(string Value)
{
    /// <summary>As a recipient: all members and all outsiders.</summary>
    public static readonly PeerId Everybody = new("*");

    /// <summary>As a recipient: all nodes of other operators.</summary>
    public static readonly PeerId Outsiders = new("*outsiders");

    /// <summary>Whether this id names a node of the local cluster.</summary>
    public bool IsMember => Value.StartsWith("akka.tcp://", StringComparison.Ordinal);

    /// <summary>Whether this id names a group of nodes.</summary>
    public bool IsGroup => this == Everybody || this == Outsiders;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
