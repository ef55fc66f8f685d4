using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Vivim.Extensions;

namespace Vivim.Actors.Messaging;

/// <summary>
/// Handles one bus message, and returns the answer if the message is a request. The handler should stop when the message expires.
/// </summary>
public delegate Task<ReadOnlyMemory<byte>> MessageHandler(WorkerMessage message, CancellationToken cancellationToken);

/// <summary>
/// Receives the messages of one worker or subscription, and handles them one at a time by priority.
/// The inbox runs on its owner's node and lives as long as its owner.
/// </summary>
internal sealed class WorkerInbox : ReceiveActor
{
    /// <summary>The maximum number of queued messages per priority.</summary>
    public const int MaxMessages = 100_000;

    /// <summary>The maximum number of queued bytes per priority.</summary>
    public const long MaxBytes = 64 << 20;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly IReadOnlyList<string> topics;
    private readonly MessageHandler handler;
    private readonly TimeProvider clock;
    private readonly CancellationToken stopping;
    private readonly PriorityLanes<Waiting> lanes = new(MaxMessages, MaxBytes);
    private bool isBusy;

    /// <param name="topics">The topics to subscribe to at the cluster's mediator.</param>
    /// <param name="stopping">Cancelled when the running handler's result is no longer needed.</param>
    public WorkerInbox(IReadOnlyList<string> topics, MessageHandler handler, TimeProvider clock, CancellationToken stopping)
    {
        this.topics = topics;
        this.handler = handler;
        this.clock = clock;
        this.stopping = stopping;
        Receive<WorkerMessage>(Queue);
        Receive<Done>(OnDone);
        Receive<Locate>(locate => Sender.Tell(new Located(locate.WorkerId)));
        Receive<SubscribeAck>(_ => { });
    }

    /// <param name="ReplyTo"><c>Nobody</c> if the sender expects no answer.</param>
    /// <param name="SinceTimestamp">The clock's timestamp when the message arrived.</param>
    private sealed record Waiting(WorkerMessage Message, IActorRef ReplyTo, long SinceTimestamp) : INoSerializationVerificationNeeded;

    private sealed record Done(Waiting Handled, BusOutcome Outcome, object Answer) : INoSerializationVerificationNeeded;

    protected override void PreStart()
    {
        var mediator = DistributedPubSub.Get(Context.System).Mediator;
        foreach (var topic in topics) mediator.Tell(new Subscribe(topic, Self));
    }

    private void Queue(WorkerMessage message)
    {
        // The sender of a published message is the dead-letter actor of the publishing node.
        var isPublished = Sender.Path.Elements.SequenceEqual(Context.System.DeadLetters.Path.Elements);
        var waiting = new Waiting(message, isPublished ? ActorRefs.Nobody : Sender, clock.GetTimestamp());
        if (lanes.TryAdd(message.Priority, waiting, message.Size)) Next();
        else Answer(waiting, BusOutcome.Refused, new RequestRefused(
            message.Id,
            RequestFailure.InboxFull,
            $"too many messages of {message.Priority} priority wait for {message.To}: ask again later"));
    }

    private void OnDone(Done done)
    {
        isBusy = false;
        Answer(done.Handled, done.Outcome, done.Answer);
        Next();
    }

    private void Next()
    {
        while (!isBusy && lanes.TryTake(out var next))
        {
            if (TimeLeft(next) <= TimeSpan.Zero)
            {
                Answer(
                    next,
                    BusOutcome.Expired,
                    new RequestRefused(next.Message.Id, RequestFailure.Expired, "it was no longer wanted when its turn came"));
                continue;
            }

            isBusy = true;
            Handle(next).PipeTo(Self);
        }
    }

    private async Task<Done> Handle(Waiting waiting)
    {
        // The handler must never run on the actor's thread.
        await Task.Yield();
        var message = waiting.Message;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        try
        {
            var left = TimeLeft(waiting);
            limit.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
            var payload = await handler(message, limit.Token);
            return new Done(waiting, BusOutcome.Handled, message with
            {
                Id = $"{message.Id}/answer",
                From = message.To,
                To = message.From,
                Payload = payload,
                CorrelationId = message.Id,
                Timestamp = clock.GetUtcNow(),
            });
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The requester may get this reply before it learns that the inbox has stopped, so both report the same failure.
            return new Done(
                waiting,
                BusOutcome.Failed,
                new RequestRefused(message.Id, RequestFailure.Died, $"the worker {message.To} ended before it answered"));
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return new Done(
                waiting,
                BusOutcome.Failed,
                new RequestRefused(message.Id, RequestFailure.TimedOut, $"the worker {message.To} did not finish while the message lived"));
        }
        catch (Exception e)
        {
            log.Warning(e, "a message of type {0} from {1} failed", message.Type, message.From);
            return new Done(waiting, BusOutcome.Failed, new RequestRefused(message.Id, RequestFailure.Failed, e.Message));
        }
    }

    private TimeSpan TimeLeft(Waiting waiting) => waiting.Message.TimeToLive - clock.GetElapsedTime(waiting.SinceTimestamp);

    private void Answer(Waiting waiting, BusOutcome outcome, object answer)
    {
        BusMeter.Count(outcome, waiting.Message.Priority);
        waiting.ReplyTo.Tell(answer, Self);
    }
}
