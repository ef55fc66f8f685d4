using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Vivim.Actors.Parts;
using Vivim.Extensions;

namespace Vivim.Gateway.Health;

/// <summary>
/// Knows whether another member is ready. While none is, as during a database failover, a load balancer must keep
/// its nodes, because they still serve reads. Thread-safe.
/// </summary>
internal sealed class MemberReadiness(TimeProvider clock)
{
    private const string Topic = "readiness";
    private const string Ready = "ready";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Lifetime = 5 * Interval;

    private readonly ConcurrentDictionary<Address, long> readyAt = new();
    private volatile bool isUnproven;

    /// <summary>
    /// Whether this node should serve although it is unready: no other member is ready, and it has been ready itself.
    /// One that never was may run a bad release, whose rollout must halt.
    /// </summary>
    public bool IsNeeded => !isUnproven && readyAt.Values.All(at => clock.GetElapsedTime(at) >= Lifetime);

    /// <summary>Starts to exchange readiness with the other members.</summary>
    public void Start(PartContext node)
    {
        var mediator = DistributedPubSub.Get(node.System).Mediator;
        var listener = node.System.ActorOf(Props.Create(() => new Listener(this)), "readiness-listener");
        mediator.Tell(new Subscribe(Topic, listener), listener);
        isUnproven = true;
        node.StartLoop(Loop.Tick(Interval, Topic, _ =>
        {
            var isReady = node.Health.Read().IsHealthy;
            if (isReady) isUnproven = false;
            mediator.Tell(new Publish(Topic, isReady ? Ready : "unready"), listener);
        }));
    }

    private void Record(Address member, bool isReady)
    {
        if (isReady && member.HasGlobalScope) readyAt[member] = clock.GetTimestamp();
        else readyAt.TryRemove(member, out _);
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(MemberReadiness members)
        {
            Receive<string>(state => members.Record(Sender.Path.Address, state == Ready));
            Receive<SubscribeAck>(_ => { });
        }
    }
}
