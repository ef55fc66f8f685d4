using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Chain.Gossip;

/// <summary>One topic with one other subscriber.</summary>
internal sealed class FakeGossip : IGossip
{
    private Func<GossipMessage, Task<GossipVerdict>>? handler;

    public List<byte[]> Published { get; } = [];

    public Task<GossipVerdict> Hear(byte[] payload) =>
        handler!(new GossipMessage(new PeerId("author"), new PeerId("sender"), payload));

    public void Subscribe(GossipTopic topic, Func<GossipMessage, Task<GossipVerdict>> handle) => handler = handle;

    public void Unsubscribe(string topic) => handler = null;

    public int CountSubscribers(string topic) => 1;

    public Task<int> Publish(string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation)
    {
        Published.Add(payload.ToArray());
        return Task.FromResult(1);
    }
}
