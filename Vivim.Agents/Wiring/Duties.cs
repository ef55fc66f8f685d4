using Akka.Cluster;
using Vivim.Actors;
using Vivim.Actors.Parts;

namespace Vivim.Agents.Wiring;

/// <summary>Starts the loops of the agents' part, which belong to no agent.</summary>
internal sealed class Duties(PartContext node)
{
    public void StartOnEveryNode(string name, TimeSpan interval, Func<CancellationToken, Task> step) =>
        node.StartLoop(Extensions.Loop.Every(interval, name, step));

    /// <summary>Two leaders would only waste work, so such a duty need not wait for the hand-over of a singleton.</summary>
    public void StartOnLeader(string name, TimeSpan interval, Func<CancellationToken, Task> step) =>
        StartOnLeaderOf([NodeRoles.Node], name, interval, step);

    /// <summary>
    /// For a duty that covers the agents that its node knows. The leader may lack an extension, so the first node with each
    /// extension runs it too.
    /// </summary>
    public void StartForKnownAgents(string name, TimeSpan interval, Func<CancellationToken, Task> step) =>
        StartOnLeaderOf([NodeRoles.Node, .. Cluster.Get(node.System).SelfRoles.Where(NodeRoles.IsExtension)], name, interval, step);

    private void StartOnLeaderOf(List<string> roles, string name, TimeSpan interval, Func<CancellationToken, Task> step)
    {
        var cluster = Cluster.Get(node.System);
        StartOnEveryNode(name, interval, cancellation => roles.Exists(IsLeader) ? step(cancellation) : Task.CompletedTask);

        bool IsLeader(string role) => cluster.State.RoleLeader(role) == cluster.SelfAddress;
    }
}
