namespace Vivim.Protocol.Peers;

/// <summary>Another node: a member of the cluster by its remoting address, or an outsider by the name that its link gives it.</summary>
public readonly record struct PeerId(string Value)
{
    /// <summary>As a recipient: all members and all outsiders.</summary>
    public static readonly PeerId Everybody = new("*");

    /// <summary>As a recipient: all nodes of other operators.</summary>
    public static readonly PeerId Outsiders = new("*outsiders");

    public override string ToString() => Value;
}
