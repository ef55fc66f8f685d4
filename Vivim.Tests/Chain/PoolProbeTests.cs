using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Chain.Hosting;
using Vivim.Chain.Pool;

namespace Vivim.Tests.Chain;

/// <summary>Which silent partitions make a node unready.</summary>
public sealed class PoolProbeTests
{
    [Fact]
    public async Task An_own_partition_counts_at_once_and_another_nodes_after_the_time_of_a_failover()
    {
        using var system = ActorSystem.Create("probed");
        var clock = new FakeTimeProvider();
        var probe = new PoolProbe(system.ActorOf(Props.Create(() => new SilentPool())), clock).Probe;
        Assert.StartsWith("1 of 8 partitions of the pool do not answer (3)", await probe.Ask(default), StringComparison.Ordinal);
        clock.Advance(TimeSpan.FromSeconds(31));
        Assert.StartsWith("8 of 8 partitions", await probe.Ask(default), StringComparison.Ordinal);
    }

    /// <summary>Hosts partition 3. Every question to a partition times out.</summary>
    private sealed class SilentPool : ReceiveActor
    {
        public SilentPool()
        {
            Receive<GetShardRegionState>(_ => Sender.Tell(new CurrentShardRegionState([new ShardState("3", [])], [])));
            Receive<CountPending>(_ => Sender.Tell(new Status.Failure(new AskTimeoutException("silent"))));
        }
    }
}
