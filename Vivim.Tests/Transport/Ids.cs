using Vivim.Protocol.Peers;

namespace Vivim.Tests.Transport;

/// <summary>Peer ids without keys, for the cores.</summary>
internal static class Ids
{
    public static PeerId Of(int number) => PeerId.OfEncodedKey(BitConverter.GetBytes(number));
}
