namespace Vivim.Transport.Connections;

/// <summary>What carries a connection's bytes. Noise and yamux run over each.</summary>
public enum TransportType
{
    Tcp = 1,
    WebSocket,
    Http3,
    Tor,

    /// <summary>A stream of another node, which itself is reached over one of the other transports.</summary>
    Relay,

    /// <summary>A data channel over UDP, directly or through a TURN server.</summary>
    WebRtc,
}

/// <summary>How much a node lets peers and the network learn of where it is.</summary>
public enum Privacy
{
    /// <summary>Reachability and latency alone decide.</summary>
    Any,

    /// <summary>A peer's other addresses are dialled only after its onion addresses have failed.</summary>
    PreferTor,

    /// <summary>
    /// Every dial goes through Tor, also one of a TCP address. Nothing falls back to another transport.
    /// </summary>
    TorOnly,
}

/// <summary>The operator's rules for choosing a transport.</summary>
/// <param name="Order">The transports that may dial. Of two that are about equally fast, the earlier one wins.</param>
public sealed record TransportPreferences(IReadOnlyList<TransportType> Order, Privacy Privacy)
{
    /// <summary>All transports, the leanest first.</summary>
    public static TransportPreferences Default { get; } = new(
        [
            TransportType.Tcp, TransportType.Http3, TransportType.WebSocket, TransportType.WebRtc, TransportType.Tor,
            TransportType.Relay,
        ],
        Privacy.Any);

    /// <summary>Names the setting that forbids dials over a transport, or returns null if they are allowed.</summary>
    public string? Forbid(TransportType type)
    {
        if (Privacy == Privacy.TorOnly && type != TransportType.Tor) return "peers.privacy = tor-only forbids it";
        return Order.Contains(type) ? null : $"peers.transports does not list {type.ToName()}";
    }
}

/// <summary>The words for transports in settings and messages.</summary>
public static class TransportNames
{
    /// <summary>
    /// Returns <c>tcp</c>, <c>websocket</c>, <c>http3</c>, <c>tor</c>, <c>relay</c> or <c>webrtc</c>.
    /// </summary>
    public static string ToName(this TransportType type) => type.ToString().ToLowerInvariant();
}
