using Vivim.Actors.Health;

namespace Vivim.Gateway.Health;

/// <summary>How the node is, for those who tell it to callers.</summary>
internal interface IReadiness
{
    /// <summary>Whether the node has started, and does not stop.</summary>
    bool IsReady { get; }

    /// <summary>Whether the node can do what a ready one promises, and what keeps it from that.</summary>
    ProbeReport Health { get; }
}
