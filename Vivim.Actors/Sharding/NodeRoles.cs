namespace Vivim.Actors.Sharding;

/// <summary>The roles of cluster members, which determine where entities run.</summary>
public static class NodeRoles
{
    /// <summary>Every node has this role.</summary>
    public const string Node = "node";

    /// <summary>This prefix plus the node's name is the role by which host-bound workers find their node.</summary>
    public const string HostPrefix = "host-";

    /// <summary>A node has this role for each validator that is at home on it.</summary>
    public static string Home(int validator) => $"validator-{validator}";
}
