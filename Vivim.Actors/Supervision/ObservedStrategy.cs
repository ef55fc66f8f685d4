using Akka.Actor;

namespace Vivim.Actors.Supervision;

/// <summary>
/// Reports an actor's failure and the chosen directive on the node's event stream, before the directive is applied.
/// The supervisor's <see cref="ObservedStrategy"/> publishes it, or the actor does if it stops itself.
/// </summary>
/// <param name="Then">The directive. A restart becomes a stop if the strategy permits no more restarts.</param>
public sealed record ActorFailed(IActorRef Actor, Exception Cause, Directive Then) : INoSerializationVerificationNeeded;

/// <summary>
/// A one-for-one strategy that reports each decision to the supervision stream.
/// Like Akka's default, it restarts a failed actor, and stops an actor that cannot start or was killed.
/// The caller may supply another decider.
/// </summary>
public sealed class ObservedStrategy : OneForOneStrategy
{
    public ObservedStrategy()
        : base(DefaultDecider)
    {
    }

    public ObservedStrategy(Func<Exception, Directive> decider)
        : base(decider)
    {
    }

    protected override void LogFailure(IActorContext context, IActorRef child, Exception cause, Directive directive)
    {
        base.LogFailure(context, child, cause, directive);
        context.System.EventStream.Publish(new ActorFailed(child, cause, directive));
    }
}

/// <summary>
/// Applies <see cref="ObservedStrategy"/> to the actors created under /user.
/// The setting akka.actor.guardian-supervisor-strategy names this class.
/// </summary>
public sealed class ObservedGuardian : SupervisorStrategyConfigurator
{
    public override SupervisorStrategy Create() => new ObservedStrategy();
}
