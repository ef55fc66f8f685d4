using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>Why one address has not led to a peer.</summary>
public enum DialCause
{
    /// <summary>Nothing listens at the address.</summary>
    Refused,

    /// <summary>The name does not resolve, or no route leads to the host.</summary>
    Unreachable,

    Timeout,

    /// <summary>Another peer answers at the address.</summary>
    OtherPeer,

    NoCommonSecurity,

    NoCommonMuxer,

    /// <summary>The other end has hung up, or has sent something else than a libp2p handshake.</summary>
    Handshake,

    /// <summary>No transport of this node can dial such an address.</summary>
    Unsupported,

    /// <summary>This node does not dial: a setting forbids the transport, or the peer is banned or is the node itself.</summary>
    Forbidden,

    /// <summary>The TLS certificate at the address is not trusted, or names another host.</summary>
    Certificate,

    /// <summary>The Tor daemon or the HTTP/3 proxy of this node has failed.</summary>
    Proxy,

    /// <summary>The relay cannot be reached, or has refused the circuit.</summary>
    Relay,
}

/// <summary>The outcome of one address of a failed dial.</summary>
public sealed record DialFailure(Multiaddr Address, DialCause Cause, string Detail)
{
    public override string ToString() => $"{Address}: {Detail}";
}

/// <summary>No address has led to a peer.</summary>
public sealed class DialException(PeerId peer, IReadOnlyList<DialFailure> failures)
    : IOException($"cannot connect to {peer}: {(failures.Count == 0 ? "it has no address" : string.Join("; ", failures))}")
{
    /// <summary>One for each address, in the order in which they were tried. Those that were not tried come last.</summary>
    public IReadOnlyList<DialFailure> Failures => failures;
}

/// <summary>One attempt to reach a peer has failed for a known cause.</summary>
internal sealed class AttemptException(DialCause cause, string detail) : IOException(detail)
{
    public DialCause Cause => cause;
}
