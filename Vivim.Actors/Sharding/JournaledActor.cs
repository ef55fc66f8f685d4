using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Persistence;
using Vivim.Actors.Supervision;

namespace Vivim.Actors.Sharding;

/// <summary>
/// The base class of all persistent actors. Each has a name, uses its group's journal, and stops if a write is rejected or fails.
/// It reports the cause to the supervision stream.
/// The keeper's next wake message restarts the actor, which then recovers what the journal really holds.
/// Repeated failures delay the restart (<see cref="RestartPauses"/>).
/// While it serves, the actor handles every <see cref="IEntityMessage"/>.
/// </summary>
public abstract class JournaledActor : ReceivePersistentActor
{
    /// <param name="persistenceId">Unique in the cluster, <c>kind-id</c>.</param>
    /// <param name="journal">The group's journal, e.g. <c>pool</c>.</param>
    protected JournaledActor(string persistenceId, string journal)
    {
        PersistenceId = persistenceId;
        JournalPluginId = $"vivim-journals.{journal}";
    }

    public override string PersistenceId { get; }

    /// <summary>The unique id of this incarnation. Work begun in one incarnation may complete during the next.</summary>
    protected string Incarnation { get; } = Guid.NewGuid().ToString("n");

    /// <summary>Whether a failure, such as that of the journal, is stopping this actor.</summary>
    protected bool HasFailed { get; private set; }

    /// <summary>The message that stops this entity gracefully, as when it moves to another node.</summary>
    protected virtual object EndMessage => PoisonPill.Instance;

    /// <summary>Describes the entity's status in a human-readable sentence. Called while the entity serves.</summary>
    protected virtual string Describe() => "";

    /// <summary>Says why the entity does not do its work although it answers, or returns null. Called while the entity serves.</summary>
    protected virtual EntityFault? FindFault() => null;

    /// <summary>Stops this actor because of a failure. Its keeper starts it again.</summary>
    protected void StopBecause(Exception cause)
    {
        TellEnd(cause);
        Context.Stop(Self);
    }

    /// <summary>Asks the shard to stop this idle entity until it is needed again. The shard buffers messages meanwhile.</summary>
    /// <param name="stopMessage">The message that makes this entity stop itself.</param>
    /// <param name="why">A human-readable reason, which may be empty.</param>
    protected void Passivate(object stopMessage, string why = "")
    {
        var path = Self.Path.ToStringWithoutAddress();
        Context.System.EventStream.Publish(
            new SupervisionNotice(SupervisionKind.Passivated, path, FailureCause.None, why) { IsRoutine = true });
        Context.Parent.Tell(new Passivate(stopMessage));
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        TellEnd(cause);
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        StopBecause(cause);
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        TellEnd(reason);
        base.OnRecoveryFailure(reason, message);
    }

    protected override void Unhandled(object message)
    {
        switch (message)
        {
            case DeleteMessagesSuccess:
                break;
            case CheckEntity:
                Sender.Tell(GetEntityStatus());
                break;
            case RestartEntity restart:
                Log.Info("{0} restarts {1}", restart.By, PersistenceId);
                Passivate(EndMessage, $"restarted by {restart.By}");
                break;
            case CrashEntity crash:
                throw new CrashedOnPurposeException(crash.By);
            case DeleteMessagesFailure failure:
                Log.Warning(
                    "{0}: old events could not be deleted, the next deletion takes them along: {1}", PersistenceId, failure.Cause.Message);
                break;
            default:
                base.Unhandled(message);
                break;
        }
    }

    private EntityStatus GetEntityStatus()
    {
        var roles = Context.System.Settings.Config.GetStringList("akka.cluster.roles", []);
        var status = new EntityStatus(Incarnation, Describe(), NodeRoles.HostsIn(roles).FirstOrDefault(""));
        // Each incarnation of a failing entity looks well until it meets the fault again.
        var fault = RestartPauses.Of(Context.System).DescribeLoop(PersistenceId) is { } loop
            ? new EntityFault(EntityHealth.Degraded, loop)
            : FindFault();
        return fault is null ? status : status with { Health = fault.Health, Message = $"{fault.Cause}; {status.Message}" };
    }

    private void TellEnd(Exception cause)
    {
        HasFailed = true;
        RestartPauses.Of(Context.System).Failed(PersistenceId, FailureCause.Of(cause).Message);
        Context.System.EventStream.Publish(new ActorFailed(Self, cause, Directive.Stop));
    }
}
