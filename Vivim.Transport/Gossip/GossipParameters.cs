namespace Vivim.Transport.Gossip;

/// <summary>
/// The numbers of gossipsub 1.1, with the specification's names where it has them (docs/spec/discovery.md).
/// </summary>
internal static class GossipParameters
{
    /// <summary>D: the mesh peers that a node aims for in each topic.</summary>
    public const int Degree = 6;

    /// <summary>D_lo.</summary>
    public const int LowDegree = 4;

    /// <summary>D_hi.</summary>
    public const int HighDegree = 12;

    /// <summary>D_score: the best peers, which survive when a mesh is cut down.</summary>
    public const int ScoreDegree = 4;

    /// <summary>D_out: the mesh peers that this node must have dialled itself.</summary>
    public const int OutboundDegree = 2;

    /// <summary>D_lazy: the least number of peers that hear of new messages in each heartbeat.</summary>
    public const int LazyDegree = 6;

    public const double GossipFactor = 0.25;

    /// <summary>Heartbeats for which a message can be fetched, and for which it is advertised.</summary>
    public const int CacheWindows = 5, GossipWindows = 3;

    public const int OpportunisticGraftHeartbeats = 60;
    public const int OpportunisticGraftPeers = 2;
    public const int ExchangedPeers = 16;

    public const double GossipThreshold = -10;
    public const double PublishThreshold = -50;
    public const double GraylistThreshold = -80;
    public const double OpportunisticGraftThreshold = 1;

    /// <summary>What one peer may send in a heartbeat: subscriptions and control entries, and messages.</summary>
    public const int MaxControlEntries = 256, MaxMessages = 2_000;

    /// <summary>The ids in one IHAVE, the ids asked of one peer in a heartbeat, and the ids that it may ask for.</summary>
    public const int MaxIds = 1_000;

    /// <summary>The IHAVEs of one peer that the node reads in a heartbeat.</summary>
    public const int MaxHaves = 16;

    /// <summary>How often one peer may fetch one message.</summary>
    public const int MaxRetransmissions = 3;

    /// <summary>The messages being validated of one trusted peer, and of one other.</summary>
    public const int MaxValidatingPerPeer = 128, MaxValidatingPerStranger = 32;

    /// <summary>While this many messages are being validated, only trusted peers can add one.</summary>
    public const int MaxValidating = 512;

    public const int MaxTopicsPerPeer = 64;
    public const int MaxTopicLength = 256;

    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan PruneBackoff = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan UnsubscribeBackoff = TimeSpan.FromSeconds(10);

    /// <summary>The time that a peer has to send a message which it has advertised.</summary>
    public static readonly TimeSpan PromiseTimeout = TimeSpan.FromSeconds(3);
}
