namespace Vivim.Actors.Sharding;

/// <summary>The roles of a cluster's members, by which entities find their places.</summary>
public static class NodeRoles
{
    /// <summary>Every node has this role.</summary>
    public const string Node = "node";

    /// <summary>With the node's name after it, the role by which bound workers find their node.</summary>
    public const string HostPrefix = "host-";

    /// <summary>A node has this role for each validator that is at home on it.</summary>
    public static string Home(int validator) => $"validator-{validator}";
}
