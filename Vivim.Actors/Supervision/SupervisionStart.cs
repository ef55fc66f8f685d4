using Akka.Actor;

namespace Vivim.Actors.Supervision;

/// <summary>Begins to watch a node's actors.</summary>
public static class SupervisionStart
{
    /// <summary>
    /// Creates the node's <see cref="SupervisionWatch"/>.
    /// It sees everything that happens after this method returns, so call it before starting the actors to observe.
    /// </summary>
    /// <param name="log">The log, which only the watch may use after this call.</param>
    /// <param name="node">The node's name, or null to use its address.</param>
    public static IActorRef StartSupervision(
        this ActorSystem system, SupervisionLog log, SupervisionTally tally, string? node, TimeProvider clock)
    {
        var watch = system.ActorOf(Props.Create(() => new SupervisionWatch(log, tally, node, clock)), SupervisionWatch.Name);
        // Subscribe here, because the actor starts later and would miss events.
        foreach (var channel in (Type[])[typeof(IActorTelemetryEvent), typeof(ActorFailed), typeof(SupervisionNotice)])
            system.EventStream.Subscribe(watch, channel);
        return watch;
    }
}
