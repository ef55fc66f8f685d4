using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Sharding;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Extensions;

namespace Vivim.Tests.SamplePart;

/// <summary>What the part offers to its service, and to other parts.</summary>
internal interface ITallies
{
    /// <returns>The new total, when it is durable.</returns>
    Task<long> Raise(string name, CancellationToken cancellation);
}

/// <summary>A part with one of everything: a setting, an entity with a journal, a message, a worker, a figure, and a service.</summary>
internal sealed class TallyPart : INodePart
{
    public const string Name = "tally";

    public PartDeclaration Declaration { get; } = new(Name)
    {
        Defaults = "vivim { tally.step = 1, workers.tally.priority = 2 }",
        Serializer = (typeof(TallySerializer), TallySerializer.Forms),
        Journals = [Name],
        Regions = [Name],
    };

    public void CheckSettings(SettingsReader settings) => Read(settings);

    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (step, worker) = Read(node.Settings);

        yield return NodeStage.Entities;
        var region = await ClusterSharding.Get(node.System).StartAsync(
            Name,
            id => Props.Create(() => new TallyActor(id)),
            ShardRegions.Settings(node.System),
            new ShardPerEntity(message => (message as RaiseTally)?.Name));
        node.Offers.Add<ITallies>(new Tallies(region, step, node.Meter.CreateCounter<long>("vivim.tally.raised")));

        yield return NodeStage.Workers;
        var chain = node.Offers.Require<IChain>();
        node.AddWorkers(new WorkerType(worker, Partitions: 1, _ => new TallyWorker(chain)));
    }

    private static (long Step, WorkerConfig Worker) Read(SettingsReader settings) =>
        (settings.Number("tally.step", 1, 100), new WorkerSection(settings, Name).ReadConfig());

    private sealed class Tallies(IActorRef region, long step, Counter<long> raised) : ITallies
    {
        public Task<long> Raise(string name, CancellationToken cancellation)
        {
            raised.Add(1);
            return region.Ask<long>(new RaiseTally(name, step), cancellation);
        }
    }

    /// <summary>Reads another part by what that part offers.</summary>
    private sealed class TallyWorker(IChain chain) : ServiceWorker
    {
        public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
            Task.FromResult(new HealthResult(HealthStatus.Healthy, $"beside height {chain.Blocks.Newest}"));
    }
}
