using Vivim.Protocol.V1;

namespace Vivim.Chain.Queries;

/// <summary>What uses the disks of a cluster's nodes, and when they will be full.</summary>
public interface IClusterStorage
{
    /// <summary>Asks all nodes at once. One that does not answer gets a report that says so.</summary>
    Task<ShowStorageResponse> Show(CancellationToken cancellation);
}
