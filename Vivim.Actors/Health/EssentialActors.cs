using Akka.Actor;
using Akka.Cluster;

namespace Vivim.Actors.Health;

/// <summary>
/// Stops the node when an essential actor terminates, unless the node is ending anyway.
/// Nothing starts these actors again, so the node would accept work that it cannot do.
/// A restart by the actor's supervisor does not count as termination.
/// </summary>
public sealed class EssentialActors : ReceiveActor
{
    private readonly IReadOnlyList<IActorRef> actors;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private string? ended;

    public EssentialActors(IReadOnlyList<IActorRef> actors)
    {
        this.actors = actors;
        Receive<Terminated>(terminated =>
        {
            ended ??= terminated.ActorRef.Path.ToStringWithoutAddress();
            // A shard region stops when its node is downed. Cluster.State may not show that yet, but the answer to this request does.
            cluster.SendCurrentClusterState(Self);
        });
        Receive<ClusterEvent.CurrentClusterState>(state =>
        {
            var isDowned = state.Members.Any(member => member.Address == cluster.SelfAddress && member.Status == MemberStatus.Down);
            if (isDowned || CoordinatedShutdown.Get(Context.System).ShutdownReason is not null) return;
            var reason = $"the actor {ended} has ended, and the node cannot do without it: start the node again, and see why in its log";
            Context.System.EventStream.Publish(new NodeFault(reason));
        });
    }

    protected override void PreStart()
    {
        foreach (var actor in actors) Context.Watch(actor);
    }
}
