namespace Vivim.Simulator.Nodes;

/// <summary>Stands between a node and the network, and makes the node lie.</summary>
internal interface ITraitor
{
    /// <summary>Sends what it likes in place of the node's own message.</summary>
    /// <param name="to">Null for all other nodes.</param>
    void OnOwn(int? to, object message);

    /// <summary>Sees a message that the node has received.</summary>
    void OnHeard(int from, object message);
}
