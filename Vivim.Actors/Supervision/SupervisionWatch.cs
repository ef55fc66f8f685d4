using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Vivim.Actors.Supervision;

/// <summary>
/// Keeps the node's <see cref="SupervisionLog"/>. Actor cells report starts, stops and restarts (akka.actor.telemetry.enabled).
/// Failures come from <see cref="ObservedStrategy"/> and from actors that stop themselves.
/// The cluster reports membership changes, and all other events arrive as a <see cref="SupervisionNotice"/>.
/// <see cref="SupervisionStart"/> starts this actor.
/// </summary>
public sealed class SupervisionWatch : ReceiveActor
{
    /// <summary>The actor's name under /user, by which other nodes find it.</summary>
    public const string Name = "supervision";

    /// <summary>The maximum number of failures remembered until their actors stop. Further stops are recorded without a cause.</summary>
    private const int MaxPending = 1_024;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter akkaLog = Context.GetLogger();
    private readonly Dictionary<IActorRef, Exception> pending = [];
    private readonly SupervisionLog log;
    private readonly SupervisionTally tally;
    private readonly string node;
    private readonly TimeProvider clock;

    /// <param name="log">The log, which survives a restart of this actor. Only this actor uses it.</param>
    /// <param name="node">The node's name, or null to use its address.</param>
    public SupervisionWatch(SupervisionLog log, SupervisionTally tally, string? node, TimeProvider clock)
    {
        this.log = log;
        this.tally = tally;
        this.node = node ?? cluster.SelfAddress.ToString();
        this.clock = clock;
        Receive<ActorStarted>(started => RecordLasting(SupervisionKind.Started, started.Subject, FailureCause.None));
        Receive<ActorRestarted>(restarted =>
        {
            pending.Remove(restarted.Subject);
            Record(SupervisionKind.Restarted, PathOf(restarted.Subject), CauseOf(restarted.Reason));
        });
        Receive<ActorStopped>(stopped =>
        {
            pending.Remove(stopped.Subject, out var cause);
            RecordLasting(SupervisionKind.Stopped, stopped.Subject, CauseOf(cause));
        });
        Receive<ActorFailed>(OnFailed);
        Receive<SupervisionNotice>(notice => Record(notice.Kind, notice.Path, notice.Cause, notice.Detail, notice.IsRoutine));
        Receive<ClusterEvent.IMemberEvent>(OnMember);
        Receive<ClusterEvent.UnreachableMember>(unreachable => Record(SupervisionKind.Unreachable, unreachable.Member));
        Receive<ClusterEvent.ReachableMember>(reachable => Record(SupervisionKind.Reachable, reachable.Member));
        Receive<ReadSupervision>(read =>
            Answer(log.Read(read.Incarnation == Incarnation ? read.After : 0, ReadSupervision.PageSize, read.Filter)));
        Receive<ReadSupervisionTail>(tail => Answer(log.Tail(Math.Clamp(tail.Count, 0, ReadSupervisionTail.MaxCount), tail.Filter)));
    }

    private int Incarnation => cluster.SelfUniqueAddress.Uid;

    protected override void PreStart() =>
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop() => cluster.Unsubscribe(Self);

    /// <summary>If an actor could not start, the cause is the exception that its constructor threw.</summary>
    private static FailureCause CauseOf(Exception? exception) =>
        FailureCause.Of((exception as ActorInitializationException)?.InnerException ?? exception);

    private static string PathOf(IActorRef actor) => actor.Path.ToStringWithoutAddress();

    private void OnFailed(ActorFailed failed)
    {
        switch (failed.Then)
        {
            case Directive.Escalate:
                Record(SupervisionKind.Escalated, PathOf(failed.Actor), CauseOf(failed.Cause));
                break;
            case Directive.Resume:
                Record(SupervisionKind.Resumed, PathOf(failed.Actor), CauseOf(failed.Cause));
                break;
            default:
                // The actor's cell reports the resulting restart or stop. A stop carries no cause, so remember the cause here.
                if (pending.Count < MaxPending) pending[failed.Actor] = failed.Cause;
                break;
        }
    }

    private void OnMember(ClusterEvent.IMemberEvent changed)
    {
        SupervisionKind? kind = changed switch
        {
            ClusterEvent.MemberUp => SupervisionKind.MemberUp,
            ClusterEvent.MemberDowned => SupervisionKind.Down,
            ClusterEvent.MemberRemoved => SupervisionKind.MemberRemoved,
            _ => null,
        };
        if (kind is { } known) Record(known, changed.Member);
    }

    private void Record(SupervisionKind kind, Member member) =>
        Record(kind, member.Address.ToString(), FailureCause.None, NodeRoles.HostsIn(member.Roles).FirstOrDefault(""));

    private void RecordLasting(SupervisionKind kind, IActorRef actor, FailureCause cause)
    {
        var path = PathOf(actor);
        if (cause.Exists || SupervisedPath.IsLasting(path)) Record(kind, path, cause, isRoutine: !cause.Exists);
    }

    private void Record(SupervisionKind kind, string path, FailureCause cause, string detail = "", bool isRoutine = false)
    {
        var happened = SupervisionEvent.Of(kind, clock.GetUtcNow().ToUnixTimeMilliseconds(), path, cause, detail);
        var recorded = log.Append(happened with { IsRoutine = isRoutine });
        tally.Count(kind);
        Context.System.EventStream.Publish(new SupervisionRecorded(recorded));
        WriteToAkkaLog(recorded);
    }

    /// <summary>This is where <c>pbm log tail</c> reads. An actor's failure is logged as an error elsewhere.</summary>
    private void WriteToAkkaLog(SupervisionEvent e)
    {
        // A worker logs its own changes.
        var level = e.IsRoutine || e.Kind == SupervisionKind.WorkerChanged ? LogLevel.DebugLevel : LogLevel.InfoLevel;
        if (!akkaLog.IsEnabled(level)) return;
        var detail = e.Cause.Exists ? $"{e.Detail} {e.Cause.Type}: {e.Cause.Message}".TrimStart() : e.Detail;
        akkaLog.Log(level, cause: null, "supervision: {Kind} {Subject} {Detail}", e.Kind, e.Path, detail);
    }

    private void Answer(SupervisionPage page) =>
        Sender.Tell(new SupervisionRead(node, cluster.SelfAddress.ToString(), Incarnation, page.Next, page.Lost, page.Events));
}
