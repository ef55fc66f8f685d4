using Akka.Actor;

namespace Vivim.Actors.Health;

/// <summary>
/// Stops the node when an essential actor terminates for any reason.
/// Nothing starts these actors again, so the node would accept work that it cannot do.
/// A restart by the actor's supervisor does not count as termination.
/// </summary>
public sealed class EssentialActors : ReceiveActor
{
    private readonly IReadOnlyList<IActorRef> actors;

    public EssentialActors(IReadOnlyList<IActorRef> actors)
    {
        this.actors = actors;
        Receive<Terminated>(ended =>
        {
            if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null) return;
            var path = ended.ActorRef.Path.ToStringWithoutAddress();
            var reason = $"the actor {path} has ended, and the node cannot do without it: start the node again, and see why in its log";
            Context.System.EventStream.Publish(new NodeFault(reason));
        });
    }

    protected override void PreStart()
    {
        foreach (var actor in actors) Context.Watch(actor);
    }
}
