using Akka.Actor;

namespace Vivim.Actors.Health;

/// <summary>
/// Ends the node when one of these actors has ended, whatever the reason: nobody starts them again, and without one the node would take
/// what it cannot do. A failure that their supervisor answers by a restart is no end.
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
