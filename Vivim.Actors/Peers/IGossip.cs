using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>What a subscriber makes of a message.</summary>
public enum GossipVerdict
{
    /// <summary>The message is valid, and the node forwards it.</summary>
    Accept,

    /// <summary>
    /// The message is stale, or cannot be validated here. It goes no further, and costs its sender nothing.
    /// </summary>
    Ignore,

    /// <summary>No honest peer forwards this message. It goes no further, and lowers its sender's gossip score.</summary>
    Reject,
}

/// <summary>A topic that a node subscribes to.</summary>
public sealed record GossipTopic(string Name)
{
    /// <summary>Keeps plain libp2p nodes out of the topic, for messages whose validation needs the sender's lanes.</summary>
    public bool NeedsHello { get; init; }
}

/// <summary>A message whose author's signature has been verified.</summary>
/// <param name="From">The connected peer that has forwarded it.</param>
public sealed record GossipMessage(PeerId Author, PeerId From, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The largest payload.</summary>
    public const int MaxPayloadBytes = 256 << 10;
}

/// <summary>
/// Spreads messages to a topic's subscribers, however many hops away (docs/spec/discovery.md). Thread-safe.
/// </summary>
public interface IGossip
{
    /// <summary>Joins a topic, or replaces its handler.</summary>
    /// <param name="handle">
    /// Validates and takes each message of another node once. Calls may overlap. If it throws, the message is ignored.
    /// </param>
    void Subscribe(GossipTopic topic, Func<GossipMessage, Task<GossipVerdict>> handle);

    /// <summary>Leaves a topic.</summary>
    void Unsubscribe(string topic);

    /// <summary>The number of connected peers that subscribe to a topic.</summary>
    int CountSubscribers(string topic);

    /// <summary>Signs a message, and sends it to every connected subscriber of a topic that this node has joined.</summary>
    /// <returns>
    /// The number of peers whose streams have taken it within five seconds. With 0, it has most likely gone nowhere.
    /// </returns>
    Task<int> Publish(string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation);
}
