using Akka.Streams;
using Vivim.Actors.Peers;
using Vivim.Transport.Scores;

namespace Vivim.Transport.Bridge;

/// <summary>What all lanes of a bridge share.</summary>
/// <param name="StallLimit">How long a peer may take for a piece of a message, in either direction.</param>
internal sealed record BridgeContext(PeerRouter Router, PeerBook Book, IMaterializer Materializer, TimeSpan StallLimit, TimeProvider Clock)
{
    /// <summary>Progress is measured in pieces of this size.</summary>
    public const int PieceBytes = 256 << 10;

    public StrangerBudget Strangers { get; } = new();

    /// <summary>The libp2p protocol of a channel.</summary>
    public static string ProtocolOf(string channel) => $"/vivim/{channel}/1";
}
