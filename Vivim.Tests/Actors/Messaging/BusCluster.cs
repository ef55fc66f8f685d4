using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Vivim.Actors.Messaging;
using Vivim.Tests.Actors.Remoting;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Actors.Messaging;

/// <summary>Three actor systems that form a cluster over loopback, configured as nodes are.</summary>
public sealed class BusCluster : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-bus-");
    private readonly List<ActorSystem> systems = [];

    private RefusalCount refusals = null!;

    internal IReadOnlyList<WorkerBus> Buses { get; private set; } = [];

    internal IReadOnlyList<ActorSystem> Systems => systems;

    public async ValueTask InitializeAsync()
    {
        var config = ConfigurationFactory.ParseString("akka.loggers = []").WithFallback(TestSettings.AkkaOfMember(folder, "OFF"));
        for (var i = 0; i < 3; i++) systems.Add(ActorSystem.Create("vivim", config));
        refusals = new RefusalCount(systems);
        var seed = Cluster.Get(systems[0]).SelfAddress;
        foreach (var system in systems) await Cluster.Get(system).JoinAsync(seed);
        await Eventually.Async(() =>
            Task.FromResult(systems.All(system => Cluster.Get(system).State.Members.Count(m => m.Status == MemberStatus.Up) == 3)));
        foreach (var system in systems) DistributedPubSub.Get(system);
        Buses = [.. systems.Select(system => new WorkerBus(system, TimeProvider.System))];
    }

    public async ValueTask DisposeAsync()
    {
        var refused = refusals.ByReason();
        foreach (var system in systems) await system.Terminate();
        folder.Delete(recursive: true);
        refusals.Dispose();
        Assert.Empty(refused);
    }
}
