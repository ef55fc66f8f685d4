using Akka;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Supervision;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Keeps sharded entities alive by sending each a wake message, immediately and then periodically.
/// The first message after a stop restarts the entity, on this node or another.
/// The interval is therefore also the back-off after a failure, which the keeper reports to the supervision stream.
/// Remember-entities is not used, because it disables passivation and can leave a shard dead after a journal failure.
/// During shutdown, the keeper stops before shards are handed over.
/// Later messages would wait for shards that are never allocated, and so delay the shutdown.
/// </summary>
public sealed class EntityKeeper : ReceiveActor, IWithTimers
{
    private sealed class Tick : INotInfluenceReceiveTimeout, INoSerializationVerificationNeeded
    {
        public static readonly Tick Instance = new();
    }

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    private readonly TimeSpan interval;

    /// <param name="region">The shard region.</param>
    /// <param name="wakeMessages">One per entity.</param>
    public EntityKeeper(IActorRef region, IReadOnlyList<object> wakeMessages, TimeSpan interval)
    {
        Receive<Tick>(_ =>
        {
            foreach (var message in wakeMessages) region.Tell(message);
        });
        Receive<SupervisionRecorded>(recorded =>
        {
            var ended = recorded.Event;
            if (ended is not { Kind: SupervisionKind.Stopped, Cause.Exists: true, Entity.Length: > 0 } || ended.Region != region.Path.Name)
                return;
            Context.System.EventStream.Publish(new SupervisionNotice(
                SupervisionKind.BackedOff, ended.Path, ended.Cause, $"woken again within {interval.TotalMilliseconds:N0} ms"));
        });
        this.interval = interval;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        var self = Self;
        CoordinatedShutdown.Get(Context.System).AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, $"{self.Path.Name}-ends", async () =>
        {
            await self.GracefulStop(StopLimit);
            return Done.Instance;
        });
        Context.System.EventStream.Subscribe<SupervisionRecorded>(Self);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, TimeSpan.Zero, interval);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);
}
