using Google.Protobuf;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Gossip;

/// <summary>What the transport knows of a gossip peer.</summary>
/// <param name="IsOutbound">Whether this node has dialled it.</param>
/// <param name="IsGreeted">Whether its hello has shown a node of this network.</param>
internal sealed record PeerTraits(bool IsOutbound, bool IsGreeted)
{
    /// <summary>Its public IP address, or null if honest peers may well share its address.</summary>
    public string? Origin { get; init; }

    public bool IsProtected { get; init; }

    /// <summary>Whether somebody here has picked the peer, so that strangers cannot be any number of such peers.</summary>
    public bool IsTrusted => IsOutbound || IsProtected;

    /// <summary>Its signed peer record, to pass on in a PRUNE. May be empty.</summary>
    public ByteString Record { get; init; } = ByteString.Empty;
}

/// <summary>What a peer has sent since the last heartbeat.</summary>
internal sealed class HeartbeatCounts
{
    public int ControlEntries { get; set; }

    public int Messages { get; set; }

    public int Haves { get; set; }

    /// <summary>The ids that this node has asked of the peer.</summary>
    public int AskedIds { get; set; }

    /// <summary>The ids that the peer has asked for.</summary>
    public int WantedIds { get; set; }

    public bool HasFlooded { get; set; }
}

/// <summary>The state of one connected peer in a <see cref="GossipCore"/>.</summary>
internal sealed class GossipPeer(PeerId id, PeerTraits traits, GossipScore score)
{
    public PeerId Id => id;

    public PeerTraits Traits { get; set; } = traits;

    public GossipScore Score => score;

    public HashSet<string> Topics { get; } = new(StringComparer.Ordinal);

    public HeartbeatCounts Counts { get; set; } = new();

    /// <summary>Its messages that are being validated.</summary>
    public int Validating { get; set; }
}
