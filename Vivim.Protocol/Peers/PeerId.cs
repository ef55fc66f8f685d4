namespace Vivim.Protocol.Peers;

/// <summary>Another node: a member of the cluster by its remoting address, or an outsider by the name that its link gives it.</summary>
public readonly record struct PeerId(string Value)
{
    /// <summary>As a recipient: all members and all outsiders.</summary>
    public static readonly PeerId Everybody = new("*");

    /// <summary>As a recipient: all nodes of other operators.</summary>
    public static readonly PeerId Outsiders = new("*outsiders");

    /// <summary>Whether this names a node of the own cluster.</summary>
    public bool IsMember => Value.StartsWith("akka.tcp://", StringComparison.Ordinal);

    /// <summary>Whether this names many nodes.</summary>
    public bool IsGroup => this == Everybody || this == Outsiders;

    public override string ToString() => Value;
}
