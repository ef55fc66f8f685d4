using System.Diagnostics.Metrics;

namespace Vivim.Chain.Mining;

/// <summary>Counts what the miner and the branches of a node do. Thread-safe.</summary>
internal sealed class MiningInstruments(Meter meter)
{
    public Counter<long> Hashes { get; } =
        meter.CreateCounter<long>("vivim.mining.hashes", description: "Nonces that this node's miner has tried");

    public Counter<long> Blocks { get; } = meter.CreateCounter<long>(
        "vivim.mining.blocks", description: "Blocks that this node's miner has found, final or not");

    public Counter<long> Disconnected { get; } = meter.CreateCounter<long>(
        "vivim.mining.disconnected.blocks", description: "Blocks that reorganisations have taken off this node's branch");
}
