using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>What a peer says of itself (libp2p/specs, identify). Nothing of it is proven, except that the peer has said it.</summary>
/// <param name="Agent">The peer's program and version.</param>
public sealed record PeerDescription(string Agent, IReadOnlyList<string> Protocols, IReadOnlyList<Multiaddr> Addresses)
{
    /// <summary>The envelope in which the peer has signed these addresses. Empty if it has not.</summary>
    public ReadOnlyMemory<byte> SignedRecord { get; init; }

    /// <summary>The address from which the peer sees this node come, or null.</summary>
    public Multiaddr? Observed { get; init; }
}

/// <summary>What a connection has carried so far.</summary>
/// <param name="RoundTrip">Of the last keep-alive ping, or null before the first answer.</param>
/// <param name="Streams">The streams that are open now.</param>
public sealed record ConnectionCounts(TimeSpan? RoundTrip, long BytesReceived, long BytesSent, int Streams);

/// <summary>An encrypted connection to a peer that has proven its id. Thread-safe.</summary>
public interface IConnection
{
    PeerId Peer { get; }

    /// <summary>The address that this node has dialled, or that the peer has come from.</summary>
    Multiaddr Address { get; }

    /// <summary>What carries the connection's bytes.</summary>
    TransportType Transport { get; }

    /// <summary>Whether the peer has dialled.</summary>
    bool IsInbound { get; }

    /// <summary>The time since the handshake.</summary>
    TimeSpan Age { get; }

    ConnectionCounts Counts { get; }

    /// <summary>Null until the peer has answered identify.</summary>
    PeerDescription? Description { get; }

    /// <summary>Whether the peer takes part in this node's protocols. When places run out, passive connections go first.</summary>
    bool IsActive { get; set; }

    /// <summary>Ends with the reason when the connection has ended. It never fails.</summary>
    Task<string> Closed { get; }

    /// <summary>Opens a stream without waiting for the peer. If the peer refuses the protocol, the first read fails.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    Task<PeerStream> OpenStream(string protocol, CancellationToken cancellation);

    /// <summary>Tells the peer the reason, and closes the connection with all its streams. Returns within about a second.</summary>
    Task Close(string reason);
}
