using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Gateway;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>A node that makes no block after the first, with a worker that finishes nothing.</summary>
public sealed class StandingNode : IAsyncLifetime
{
    /// <summary>Streams that one connection may have.</summary>
    public const int Streams = 5;

    private readonly TemporaryFolder folder = new();

    internal InnerGateway Gateway { get; private set; } = null!;

    internal string ChainId => Gateway.Node.Offers.Require<NetworkIdentity>().Genesis.ChainId;

    public async ValueTask InitializeAsync()
    {
        Gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [new Wing(new StuckPart(), _ => { })],
            ("genesis.block-interval", "600s"), ("genesis.empty-block-interval", "600s"), ("consensus.stall-limit", "3600s"),
            ("testing.missing-rules-versions", "1"), ("limits.max-streams-per-connection", $"{Streams}"));
        await Eventually.Async(() => Task.FromResult(Gateway.Node.Offers.Require<Vivim.Chain.Queries.IChain>().State.Height == 1));
    }

    public async ValueTask DisposeAsync()
    {
        await Gateway.DisposeAsync();
        folder.Dispose();
    }

    private sealed class StuckPart : INodePart
    {
        public PartDeclaration Declaration { get; } = new("stuck") { Defaults = "vivim.workers.stuck.max-memory-bytes = 65536" };

        public void CheckSettings(SettingsReader settings) => new WorkerSection(settings, "stuck").ReadConfig();

        public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
        {
            yield return NodeStage.Workers;
            node.AddWorkers(new WorkerType(new WorkerSection(node.Settings, "stuck").ReadConfig(), 1, _ => new StuckWorker()));
        }
    }

    private sealed class StuckWorker : ServiceWorker
    {
        public override IReadOnlyList<Job> Jobs => [new("wait", IsIdempotent: true)];

        public override Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken) =>
            new TaskCompletionSource<string>().Task.WaitAsync(cancellationToken);

        public override Task<ReadOnlyMemory<byte>> Receive(WorkerMessage message, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("it answers nothing");

        public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
            Task.FromResult(new HealthResult(HealthStatus.Healthy, "stuck on purpose"));
    }
}
