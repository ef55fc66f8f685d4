using Akka.Cluster;
using Vivim.Actors;
using Vivim.Actors.Parts;

namespace Vivim.Agents.Wiring;

/// <summary>Starts the loops of the agents' part, which belong to no agent.</summary>
internal sealed class Duties(PartContext node)
{
    public void StartOnEveryNode(string name, TimeSpan interval, Func<CancellationToken, Task> step) =>
        node.StartLoop(Extensions.Loop.Every(interval, name, step));

    /// <summary>
    /// Two leaders would only waste work, so such a duty need not wait for the hand-over of a singleton. The first node with
    /// an extension counts too, because the cluster's leader may not know that extension's agents.
    /// </summary>
    public void StartOnLeader(string name, TimeSpan interval, Func<CancellationToken, Task> step)
    {
        var cluster = Cluster.Get(node.System);
        StartOnEveryNode(name, interval, cancellation => IsLeader() ? step(cancellation) : Task.CompletedTask);

        bool IsLeader() => cluster.SelfRoles.Where(NodeRoles.IsExtension).Append(NodeRoles.Node)
            .Any(role => cluster.State.RoleLeader(role) == cluster.SelfAddress);
    }
}
