namespace Vivim.Transport.Gossip;

/// <summary>The ids of the last two minutes' messages, so that each is handled once.</summary>
internal sealed class SeenCache
{
    private const int MaxIds = 131_072;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(2);

    private readonly HashSet<MessageId> ids = [];
    private readonly Queue<(MessageId Id, TimeSpan Expiry)> order = new();

    public bool Contains(MessageId id) => ids.Contains(id);

    public void Add(MessageId id, TimeSpan now)
    {
        if (!ids.Add(id)) return;
        order.Enqueue((id, now + Lifetime));
        if (order.Count > MaxIds) ids.Remove(order.Dequeue().Id);
    }

    public void Expire(TimeSpan now)
    {
        while (order.TryPeek(out var oldest) && oldest.Expiry <= now) ids.Remove(order.Dequeue().Id);
    }
}
