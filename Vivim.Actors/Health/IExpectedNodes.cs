namespace Vivim.Actors.Health;

/// <summary>The nodes that belong to the cluster, including missing ones. Offered from the stage Sync on.</summary>
public interface IExpectedNodes
{
    /// <summary>
    /// Every node that the cluster expects, and whether it is a reachable member that is up. Asks nobody.
    /// </summary>
    IEnumerable<(string Name, bool IsUp)> Expected();
}
