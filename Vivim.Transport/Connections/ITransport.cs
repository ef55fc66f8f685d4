using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>How a node stands with a peer.</summary>
public enum ConnectionState
{
    Disconnected,

    /// <summary>A dial is under way.</summary>
    Connecting,

    /// <summary>The handshake has proven the peer's id. A peer that dies leaves this state within 20 s.</summary>
    Connected,
}

/// <summary>A connection has ended.</summary>
public sealed record Disconnection(PeerId Peer, Multiaddr Address, string Reason);

/// <summary>
/// Moves bytes between peers whose ids a handshake has proven (docs/spec/transport.md). Thread-safe.
/// Events wait until their first handler is attached, and arrive in order. A handler that throws is logged, and hurts no other.
/// </summary>
public interface ITransport : IAsyncDisposable
{
    /// <summary>This node's id.</summary>
    PeerId Self { get; }

    /// <summary>The addresses at which other nodes can dial this one.</summary>
    IReadOnlyList<Multiaddr> Addresses { get; }

    /// <summary>The open connections, oldest first. A peer may have several.</summary>
    IReadOnlyList<IConnection> Connections { get; }

    /// <summary>
    /// Returns an open connection to the peer, or dials it: the best address first, then the others as fallbacks.
    /// Only one dial to a peer is under way at a time.
    /// </summary>
    /// <exception cref="DialException">No address has led to the peer. The exception names the cause for each.</exception>
    Task<IConnection> Connect(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation);

    /// <summary>Closes all connections to a peer, and tells it the reason.</summary>
    Task Disconnect(PeerId peer, string reason);

    /// <summary>The state at this moment.</summary>
    ConnectionState StateOf(PeerId peer);

    /// <summary>Sends a message to its peer. It never dials. A peer gets its messages in order, each once.</summary>
    Task<SendResult> Send(TransportMessage message, CancellationToken cancellation);

    /// <summary>The topics that this node subscribes to.</summary>
    IGossip Gossip { get; }

    /// <summary>
    /// Publishes by <see cref="Gossip"/> if this node subscribes to the topic, so that the message reaches every subscriber.
    /// Any other topic has no validator, so the message goes to each connected peer as by <see cref="Send"/>,
    /// and no further.
    /// </summary>
    /// <returns>What has become of the message at each peer that this node has sent it to.</returns>
    Task<IReadOnlyDictionary<PeerId, SendResult>> Broadcast(string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation);

    /// <summary>Opens a stream on the newest connection to a peer, a direct one first. It never dials.</summary>
    /// <exception cref="IOException">The peer is not connected.</exception>
    Task<PeerStream> OpenStream(PeerId peer, string protocol, CancellationToken cancellation);

    /// <summary>Serves the streams of a protocol. A stream is closed when its handler returns, and reset if it throws.</summary>
    /// <param name="maxPerConnection">Further streams are reset, and lower the peer's score.</param>
    /// <param name="handler">Its token is cancelled when the connection ends.</param>
    void Handle(string protocol, int maxPerConnection, Func<PeerStream, CancellationToken, Task> handler);

    /// <summary>Adds a handler for messages. A slow handler holds the senders back.</summary>
    void OnMessage(Func<TransportMessage, Task> handler);

    /// <summary>Adds a handler for connections that have opened, in either direction.</summary>
    void OnConnection(Func<IConnection, Task> handler);

    /// <summary>Adds a handler for connections that have ended.</summary>
    void OnDisconnection(Func<Disconnection, Task> handler);
}
