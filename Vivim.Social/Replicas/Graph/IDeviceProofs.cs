using Vivim.Protocol.V1;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Finds the transactions that have added people's former devices, for other parts.</summary>
public interface IDeviceProofs
{
    /// <inheritdoc cref="DeviceProofs.Find"/>
    Task<GetDeviceProofResponse> Find(string caller, GetDeviceProofRequest request, CancellationToken cancellation);
}
