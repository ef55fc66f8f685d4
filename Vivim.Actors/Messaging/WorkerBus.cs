using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Vivim.Extensions;

namespace Vivim.Actors.Messaging;

/// <summary>The names of the bus's topics at the cluster's mediator.</summary>
internal static class BusTopic
{
    /// <summary>The topic that every worker subscribes to.</summary>
    public const string All = "bus-all";

    public static string OfWorker(string workerId) => $"bus-worker-{workerId}";

    public static string OfType(string workerType) => $"bus-type-{workerType}";

    public static string Named(string topic) => $"bus-topic-{topic}";
}

/// <summary>
/// A node's access to the cluster-wide worker bus. The bus offers publish/subscribe, request/response, and broadcast by worker type.
/// Delivery is at most once. Messages of equal priority between two workers stay in order.
/// For backpressure, the bus refuses a request if the receiver's inbox is full or this node has too many pending requests.
/// </summary>
public sealed class WorkerBus(ActorSystem system, TimeProvider clock)
{
    /// <summary>The maximum number of pending requests per node.</summary>
    public const int MaxRequests = 1_000;

    /// <summary>The name prefix of request actors under /user.</summary>
    internal const string RequestName = "bus-request-";

    /// <summary>The name prefix of worker inboxes under /user.</summary>
    internal const string InboxName = "bus-inbox-";

    /// <summary>A counter that keeps actor names unique across all buses of the process.</summary>
    private static long made;

    private int requests;

    /// <summary>Sends a message to the topic's current subscribers.</summary>
    /// <exception cref="ArgumentException">The message is invalid.</exception>
    public void Publish(string topic, WorkerMessage message) => Send(BusTopic.Named(topic), message);

    /// <summary>Receives the messages that any node publishes to a topic, until the result is disposed.</summary>
    public IDisposable Subscribe(string topic, MessageHandler handler) => new Receiver(system, [BusTopic.Named(topic)], handler, clock);

    /// <summary>
    /// Receives messages addressed to a worker's id, its type or all workers, until the result is disposed.
    /// A worker calls this on the node where it runs.
    /// </summary>
    public IDisposable Respond(string workerId, string workerType, MessageHandler handler) =>
        new Receiver(system, [BusTopic.OfWorker(workerId), BusTopic.OfType(workerType), BusTopic.All], handler, clock);

    /// <summary>Sends a message to all workers of the given types, or to every worker if no type is given.</summary>
    /// <exception cref="ArgumentException">The message is invalid.</exception>
    public void Broadcast(WorkerMessage message, params IReadOnlyList<string> workerTypes)
    {
        if (workerTypes.Count == 0) Send(BusTopic.All, message);
        foreach (var type in workerTypes) Send(BusTopic.OfType(type), message);
    }

    /// <summary>Sends a request to a worker and waits for the answer, for at most the message's time to live.</summary>
    /// <returns>The answer, with the request's id as its correlation id.</returns>
    /// <exception cref="ArgumentException">The message is invalid.</exception>
    /// <exception cref="WorkerRequestException">The request got no answer.</exception>
    public async Task<WorkerMessage> Request(WorkerMessage message)
    {
        Require(message);
        if (Interlocked.Increment(ref requests) > MaxRequests)
        {
            Interlocked.Decrement(ref requests);
            throw new WorkerRequestException(RequestFailure.Busy, $"this node waits for {MaxRequests} answers already: ask again later");
        }

        try
        {
            var answer = new TaskCompletionSource<WorkerMessage>(TaskCreationOptions.RunContinuationsAsynchronously);
            system.ActorOf(Props.Create(() => new PendingRequest(message, answer)), RequestName + Interlocked.Increment(ref made));
            return await answer.Task;
        }
        finally
        {
            Interlocked.Decrement(ref requests);
        }
    }

    private void Send(string topic, WorkerMessage message)
    {
        Require(message);
        DistributedPubSub.Get(system).Mediator.Tell(new Publish(topic, message), ActorRefs.NoSender);
    }

    private static void Require(WorkerMessage message)
    {
        if (message.Problem() is { } problem) throw new ArgumentException(problem, nameof(message));
    }

    /// <summary>Owns an inbox, and cancels its running handler when disposed.</summary>
    private sealed class Receiver : IDisposable
    {
        private readonly CancellationTokenSource stopping = new();
        private readonly ActorSystem system;
        private readonly IActorRef inbox;
        private int isDisposed;

        public Receiver(ActorSystem system, IReadOnlyList<string> topics, MessageHandler handler, TimeProvider clock)
        {
            this.system = system;
            inbox = system.ActorOf(
                Props.Create(() => new WorkerInbox(topics, handler, clock, stopping.Token)), InboxName + Interlocked.Increment(ref made));
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref isDisposed, 1) == 1) return;
            system.Stop(inbox);
            stopping.Cancel();
            stopping.Dispose();
        }
    }
}
