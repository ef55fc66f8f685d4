using Vivim.Client;
using Vivim.Mls;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Proofs;

namespace Vivim.Devices.Circles;

/// <summary>Tells what others can cause from the device's own faults.</summary>
internal static class Failures
{
    /// <summary>
    /// Whether a node or a member can have caused a failure, which then must not end the device's other work.
    /// </summary>
    public static bool IsOfCircle(Exception failure) =>
        failure is VivimException or ProofException or MalformedException or MlsException;
}
