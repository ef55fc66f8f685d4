using System.Net;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>A byte stream to somebody who has proven nothing yet.</summary>
/// <param name="Stream">
/// Its reads and writes fail with <see cref="IOException"/>. Disposing closes the connection.
/// </param>
/// <param name="Address">The address that this node has dialled, or that the other end has come from.</param>
/// <param name="Origin">See <see cref="PlacesCore.OriginOf"/>.</param>
internal sealed record RawConnection(Stream Stream, TransportType Transport, Multiaddr Address, string Origin)
{
    /// <summary>The IP address at the other end of a plain TCP socket. Null for every other transport.</summary>
    public IPAddress? RemoteIp { get; init; }

    /// <summary>
    /// Whether the socket is bound to the <see cref="PunchPort"/>, so that the peer sees that port's mapping.
    /// </summary>
    public bool IsFromPunchPort { get; init; }

    /// <summary>Which way the bytes take, in words, where the address does not say so. Otherwise null.</summary>
    public string? Path { get; init; }
}

/// <summary>
/// Supplies byte streams, and nothing else. <see cref="MultiTransport"/> runs Noise, yamux and the limits over them.
/// Disposing ends the listeners. Thread-safe.
/// </summary>
internal interface IStreamTransport : IAsyncDisposable
{
    /// <summary>The background work that its listener needs.</summary>
    IReadOnlyList<Loop> Loops => [];

    TransportType Type { get; }

    /// <summary>Why this node cannot dial over the transport, and what to install or set. Null if it can.</summary>
    string? DialObstacle => null;

    /// <summary>What a dial may take beyond <see cref="ConnectionLimits.HandshakeLimit"/>.</summary>
    TimeSpan ExtraDialTime => TimeSpan.Zero;

    /// <summary>Whether an address, without its peer id, is one of this transport.</summary>
    bool Matches(Multiaddr address);

    /// <summary>Whether <see cref="Listen"/> takes the address.</summary>
    bool CanListenOn(Multiaddr address);

    /// <exception cref="AttemptException">The connection has failed.</exception>
    Task<RawConnection> Dial(Multiaddr address, CancellationToken cancellation);

    /// <summary>Dials for a transport that must know whom it is looking for.</summary>
    /// <exception cref="AttemptException">The connection has failed.</exception>
    Task<RawConnection> Dial(PeerId peer, Multiaddr address, CancellationToken cancellation) => Dial(address, cancellation);

    /// <summary>Called once, before any dial, for a transport that runs over the node's other connections.</summary>
    void Attach(MultiTransport node)
    {
    }

    /// <summary>Hands each connection at an address to the listener.</summary>
    /// <returns>The addresses that peers can dial.</returns>
    /// <exception cref="IOException">The node cannot listen there. The message says why.</exception>
    Task<IReadOnlyList<Multiaddr>> Listen(Multiaddr address, Listener listener);

    /// <summary>Checks the daemon or proxy that the transport relies on.</summary>
    /// <returns>What is wrong and what to do, or null.</returns>
    Task<string?> Diagnose(CancellationToken cancellation) => Task.FromResult<string?>(null);
}
