using Vivim.Transport.Streams;

namespace Vivim.Transport.Connections;

/// <summary>The peer does not speak a stream's protocol.</summary>
public sealed class ProtocolRefusedException(string protocol) : IOException($"the peer does not speak {protocol}");

/// <summary>
/// An ordered, bidirectional stream to a peer. A write waits while the peer does not read, and holds up no other stream.
/// Reads and writes throw <see cref="IOException"/> after a reset, or when the connection has ended.
/// Disposing closes both directions, and still sends what has been written. One read and one write may be under way at once.
/// </summary>
public abstract class PeerStream : AsyncStream
{
    /// <summary>The connection that carries the stream.</summary>
    public abstract IConnection Connection { get; }

    /// <summary>Waits until the peer has accepted the protocol. The first read does this by itself.</summary>
    /// <exception cref="ProtocolRefusedException">The peer has refused it.</exception>
    public abstract ValueTask Confirm(CancellationToken cancellation);

    /// <summary>Ends this side's writing. The peer reads to the end, and can go on writing.</summary>
    public abstract void CloseWrite();

    /// <summary>Breaks the stream in both directions, and drops the bytes under way.</summary>
    public abstract void Reset();
}
