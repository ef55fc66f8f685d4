using Vivim.Protocol.Peers;

namespace Vivim.Transport.Gossip;

/// <summary>The valid messages of the last few heartbeats, which peers that have missed them can fetch.</summary>
internal sealed class MessageCache
{
    private const int MaxBytes = 32 << 20;

    private readonly Dictionary<MessageId, Entry> entries = [];
    private readonly Queue<Entry> order = new();
    private long window;
    private long bytes;

    public void Add(MessageId id, V1.PubsubMessage message)
    {
        var entry = new Entry(id, message, window);
        if (!entries.TryAdd(id, entry)) return;
        order.Enqueue(entry);
        bytes += message.CalculateSize();
        while (bytes > MaxBytes) RemoveOldest();
    }

    /// <summary>Returns a message for a peer, or null if it is gone or that peer has had it too often.</summary>
    public V1.PubsubMessage? Fetch(MessageId id, PeerId peer)
    {
        if (!entries.TryGetValue(id, out var entry)) return null;
        entry.Fetches ??= [];
        entry.Fetches[peer] = entry.Fetches.GetValueOrDefault(peer) + 1;
        return entry.Fetches[peer] <= GossipParameters.MaxRetransmissions ? entry.Message : null;
    }

    /// <summary>The ids to advertise, newest last.</summary>
    public List<MessageId> ListRecent(string topic) =>
    [
        .. order.Where(entry => window - entry.Window < GossipParameters.GossipWindows && entry.Message.Topic == topic)
            .Select(entry => entry.Id),
    ];

    /// <summary>Begins the next heartbeat's window.</summary>
    public void Shift()
    {
        window++;
        while (order.TryPeek(out var oldest) && window - oldest.Window >= GossipParameters.CacheWindows) RemoveOldest();
    }

    private void RemoveOldest()
    {
        var oldest = order.Dequeue();
        entries.Remove(oldest.Id);
        bytes -= oldest.Message.CalculateSize();
    }

    private sealed record Entry(MessageId Id, V1.PubsubMessage Message, long Window)
    {
        public Dictionary<PeerId, int>? Fetches { get; set; }
    }
}
