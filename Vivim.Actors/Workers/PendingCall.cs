using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>
/// The caller's end of a <see cref="CallWorker"/>. Each end watches the other, so neither outlives the other's node.
/// </summary>
internal sealed class PendingCall : ReceiveActor, IWithTimers
{
    /// <summary>Outlasts the move of a worker from a dead node.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(45);

    /// <summary>The time for a worker that replies to get ready, and to end a cancelled call.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan OfferInterval = TimeSpan.FromMilliseconds(500);

    private readonly CallWorker call;
    private readonly ChannelWriter<CallUpdate> updates;
    private IActorRef? worker;
    private string? refusal;
    private bool isCancelled;

    public PendingCall(IActorRef region, CallWorker call, ChannelWriter<CallUpdate> updates)
    {
        this.call = call;
        this.updates = updates;
        Receive<OfferDue>(_ => region.Tell(new OfferCall(call.Worker)));
        Receive<CallUpdate>(OnUpdate);
        Receive<Cancelled>(_ => OnCancelled());
        Receive<TimedOut>(_ => Fail(RequestFailure.Absent, refusal ?? "no worker answers"));
        Receive<Terminated>(_ => Fail(RequestFailure.Died, "the worker has ended before it answered"));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private sealed record OfferDue : INoSerializationVerificationNeeded;

    private sealed record TimedOut : INoSerializationVerificationNeeded;

    internal sealed record Cancelled : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    protected override void PreStart() => Offer();

    protected override void PostStop() => updates.TryComplete();

    private void Offer()
    {
        Timers.StartSingleTimer(nameof(TimedOut), new TimedOut(), SilenceTimeout);
        Timers.StartPeriodicTimer(nameof(OfferDue), new OfferDue(), OfferInterval);
        Self.Tell(new OfferDue());
    }

    private void OnUpdate(CallUpdate update)
    {
        switch (update.Stage)
        {
            case CallStage.Ready when worker is null && !isCancelled:
                Timers.CancelAll();
                worker = Context.Watch(Sender);
                worker.Tell(call);
                break;
            case CallStage.NotReady when worker is null:
                if (refusal is null) Timers.StartSingleTimer(nameof(TimedOut), new TimedOut(), ReplyTimeout);
                refusal = update.Message;
                break;
            case CallStage.Ready or CallStage.NotReady:
                // A late reply to an earlier offer.
                break;
            case CallStage.Refused when !isCancelled:
                Context.Unwatch(Sender);
                worker = null;
                Offer();
                break;
            case CallStage.Output or CallStage.Done:
                updates.TryWrite(update);
                break;
            default:
                Fail(update.Stage == CallStage.Failed ? RequestFailure.Failed : RequestFailure.Died, update.Message);
                break;
        }
    }

    private void OnCancelled()
    {
        isCancelled = true;
        if (worker is null)
        {
            Fail(RequestFailure.Absent, "cancelled");
            return;
        }

        worker.Tell(new CancelCall(call.Worker));
        Timers.StartSingleTimer(nameof(TimedOut), new TimedOut(), ReplyTimeout);
    }

    private void Fail(RequestFailure failure, string message)
    {
        updates.TryComplete(new WorkerRequestException(failure, $"{call.Worker}: {message}"));
        Context.Stop(Self);
    }
}
