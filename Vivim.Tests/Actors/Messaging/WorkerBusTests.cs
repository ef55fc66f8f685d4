using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Akka.Actor;
using Vivim.Actors.Messaging;
using Vivim.Extensions;

namespace Vivim.Tests.Actors.Messaging;

[Collection(ActorTests.Collection)]
public sealed class WorkerBusTests(BusCluster cluster) : IClassFixture<BusCluster>
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task What_is_published_reaches_every_node_and_no_longer_who_has_gone()
    {
        var received = new ConcurrentBag<int>();
        var subscriptions = cluster.Buses.Select((bus, node) => bus.Subscribe("news", (_, _) => Nothing(() => received.Add(node))))
            .ToList();

        await Eventually.Async(() =>
        {
            cluster.Buses[0].Publish("news", Message("gc-1", "*"));
            return Task.FromResult(received.Distinct().Count() == 3);
        });
        subscriptions[2].Dispose();
        // The other nodes hear of it in a moment.
        await Eventually.Async(async () =>
        {
            received.Clear();
            cluster.Buses[0].Publish("news", Message("gc-1", "*"));
            await Eventually.Async(() => Task.FromResult(received.Distinct().Count(node => node != 2) == 2));
            return !received.Contains(2);
        });
        received.Clear();
        await Eventually.Async(() =>
        {
            cluster.Buses[0].Publish("news", Message("gc-1", "*"));
            return Task.FromResult(received.Count > 20);
        });

        Assert.DoesNotContain(2, received);
        subscriptions.ForEach(subscription => subscription.Dispose());
    }

    [Fact]
    public async Task A_request_gets_the_answer_of_its_worker_on_another_node_and_every_failure_its_name()
    {
        using var worker = cluster.Buses[1].Respond("echo-1", "echo", (message, _) => message.Type == "fail"
            ? throw new InvalidOperationException("cannot")
            : Task.FromResult<ReadOnlyMemory<byte>>(
                Encoding.UTF8.GetBytes($"{Encoding.UTF8.GetString(message.Payload.Span)} from {message.From}")));
        var question = Message("ask-1", "echo-1") with { Payload = "hello"u8.ToArray() };
        var answer = await RequestWhenUp(cluster.Buses[0], question);

        Assert.Equal("hello from ask-1", Encoding.UTF8.GetString(answer.Payload.Span));
        Assert.Equal((question.Id, "echo-1", "ask-1"), (answer.CorrelationId, answer.From, answer.To));
        var failed = await FailureOf(cluster.Buses[2], Message("ask-1", "echo-1") with { Type = "fail" });
        Assert.Equal((RequestFailure.Failed, "cannot"), (failed.Failure, failed.Message));
        Assert.Equal(RequestFailure.Absent, (await FailureOf(cluster.Buses[0], Message("ask-1", "nobody-1"))).Failure);
        await Assert.ThrowsAsync<ArgumentException>(() =>
            cluster.Buses[0].Request(Message("ask-1", "echo-1") with { Payload = new byte[WorkerMessage.MaxPayload + 1] }));
    }

    [Fact]
    public async Task A_worker_that_ends_before_it_answers_is_told_of_at_once()
    {
        var begun = new TaskCompletionSource();
        var worker = cluster.Buses[1].Respond("slow-1", "slow", async (message, cancellationToken) =>
        {
            if (IsForAll(message)) return default;
            begun.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return default;
        });
        var question = RequestWhenUp(cluster.Buses[0], Message("ask-1", "slow-1") with { TimeToLive = TimeSpan.FromMinutes(30) });
        await begun.Task.WaitAsync(TimeToLive);
        worker.Dispose();

        var failure = await Assert.ThrowsAsync<WorkerRequestException>(() => question.WaitAsync(TimeToLive));
        Assert.Equal(RequestFailure.Died, failure.Failure);
    }

    [Fact]
    public async Task A_broadcast_reaches_the_types_it_is_for()
    {
        var received = new ConcurrentBag<string>();
        var workers = new[] { "index-1", "index-2", "feed-1" }
            .Select((id, i) => cluster.Buses[i].Respond(id, id.Split('-')[0], (_, _) => Nothing(() => received.Add(id)))).ToList();

        await Eventually.Async(() =>
        {
            cluster.Buses[2].Broadcast(Message("ask-1", "*"), "index");
            return Task.FromResult(received.Distinct().Count() == 2);
        });
        Assert.DoesNotContain("feed-1", received);
        await Eventually.Async(() =>
        {
            cluster.Buses[0].Broadcast(Message("ask-1", "*"));
            return Task.FromResult(received.Distinct().Count() == 3);
        });
        workers.ForEach(worker => worker.Dispose());
    }

    /// <summary>
    /// A high-priority message overtakes 100,000 waiting low-priority messages. Expired messages are counted and skipped.
    /// </summary>
    [Fact]
    public async Task A_flood_of_low_messages_delays_no_high_one_and_expired_ones_are_counted()
    {
        const int flood = 100_000;
        const int expired = 1_000;
        using var counted = new BusCounts();
        var (begun, open) = (new TaskCompletionSource(), new TaskCompletionSource());
        var (handled, place) = (0, 0);
        MessageHandler handler = async (message, _) =>
        {
            begun.TrySetResult();
            await open.Task;
            handled++;
            if (message.Priority == MessagePriority.High) place = handled;
            return default;
        };
        var inbox = cluster.Systems[0].ActorOf(
            Props.Create(() => new WorkerInbox(Array.Empty<string>(), handler, TimeProvider.System, CancellationToken.None)));
        var low = Message("ask-1", "busy-1") with { Priority = MessagePriority.Low, TimeToLive = TimeSpan.FromMinutes(10) };
        inbox.Tell(low);
        await begun.Task.WaitAsync(TimeToLive);

        // What clocks say has no part in it.
        low = low with { Timestamp = DateTimeOffset.UtcNow.AddDays(-1) };
        var stale = low with { TimeToLive = TimeSpan.FromMilliseconds(1) };
        for (var i = 1; i < flood; i++) inbox.Tell(i % (flood / expired) == 0 ? stale : low);
        inbox.Tell(low with { Priority = MessagePriority.High });
        // Answered after all of them have come in.
        await inbox.Ask<Located>(new Locate("busy-1"), TimeToLive);
        open.SetResult();

        await Eventually.Async(() => Task.FromResult(counted[BusOutcome.Handled] + counted[BusOutcome.Expired] == flood + 1));
        Assert.Equal(expired - 1, counted[BusOutcome.Expired]);
        Assert.Equal(0, counted[BusOutcome.Refused]);
        // One was being handled when it came.
        Assert.InRange(place, 2, 2 + PriorityLanes<int>.MostLowerTurns);
    }

    [Fact]
    public async Task A_request_to_a_full_inbox_is_refused_and_one_of_another_priority_is_not()
    {
        var (begun, open) = (new TaskCompletionSource(), new TaskCompletionSource());
        using var worker = cluster.Buses[1].Respond("full-1", "full", async (message, _) =>
        {
            if (IsForAll(message)) return default;
            begun.TrySetResult();
            await open.Task;
            return default;
        });
        var heavy = Message("ask-1", "full-1") with { Payload = new byte[WorkerMessage.MaxPayload] };
        var first = RequestWhenUp(cluster.Buses[1], heavy);
        await begun.Task.WaitAsync(TimeToLive);
        // 64 MiB wait in the lane.
        for (var i = 0; i < 1_100; i++) cluster.Buses[1].Broadcast(heavy, "full");

        // A question takes another way than a broadcast, and may come before it.
        await Eventually.Async(async () =>
            (await FailureOf(cluster.Buses[1], Message("ask-1", "full-1") with
            {
                Payload = heavy.Payload,
                TimeToLive = TimeSpan.FromSeconds(1),
            })).Failure == RequestFailure.InboxFull);
        open.SetResult();
        await first.WaitAsync(TimeToLive);
        await RequestWhenUp(cluster.Buses[0], Message("ask-1", "full-1") with { Priority = MessagePriority.High });
    }

    private static WorkerMessage Message(string from, string to) =>
        new(Guid.NewGuid().ToString("n"), from, to, "test", default, MessagePriority.Normal, TimeToLive, null, DateTimeOffset.UtcNow);

    /// <summary>The tests share a cluster, so an earlier test's broadcast may still arrive.</summary>
    private static bool IsForAll(WorkerMessage message) => message.To == "*";

    private static Task<ReadOnlyMemory<byte>> Nothing(Action act)
    {
        act();
        return Task.FromResult<ReadOnlyMemory<byte>>(default);
    }

    /// <summary>Other nodes hear of a worker that has just come up in a moment.</summary>
    private static async Task<WorkerMessage> RequestWhenUp(WorkerBus bus, WorkerMessage message)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return await bus.Request(message);
            }
            catch (WorkerRequestException e) when (e.Failure == RequestFailure.Absent && tries < 15)
            {
                message = message with { Timestamp = DateTimeOffset.UtcNow };
            }
        }
    }

    private static async Task<WorkerRequestException> FailureOf(WorkerBus bus, WorkerMessage message) =>
        await Assert.ThrowsAsync<WorkerRequestException>(() => bus.Request(message));

    /// <summary>What the meter counts of low and high messages, while it lives.</summary>
    private sealed class BusCounts : IDisposable
    {
        private readonly ConcurrentDictionary<string, long> counts = new(StringComparer.Ordinal);
        private readonly MeterListener listener = new();

        public BusCounts()
        {
            listener.InstrumentPublished = (instrument, hearing) =>
            {
                if (instrument.Meter.Name == BusMeter.Name) hearing.EnableMeasurementEvents(instrument);
            };
            listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
            {
                if (tags[1].Value is not "normal") counts.AddOrUpdate((string)tags[0].Value!, count, (_, before) => before + count);
            });
            listener.Start();
        }

        public long this[BusOutcome outcome] => counts.GetValueOrDefault(outcome.ToString().ToLowerInvariant());

        public void Dispose() => listener.Dispose();
    }
}
