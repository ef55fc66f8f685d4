using Vivim.Actors.Peers;
using Vivim.Chain.Pool;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Gossip;

/// <summary>
/// Spreads the ids of waiting transactions by gossip (docs/spec/discovery.md). A node forwards an announcement only when it
/// holds the transactions, so the next node can pull them from it, and invalid ones end at the first hop. Thread-safe.
/// </summary>
internal sealed class AnnouncementTopic(IGossip gossip, string chainId, TimeProvider clock)
{
    private const int MaxRemembered = 131_072;

    /// <summary>
    /// Every pool repeats its stuck transactions, so without this pause each node would flood the network with them.
    /// </summary>
    private static readonly TimeSpan RepeatPause = TimeSpan.FromSeconds(5);

    /// <summary>How long peers may pull an announced transaction.</summary>
    private static readonly TimeSpan PullTime = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly string name = $"/vivim/{chainId}/transactions/1";
    private readonly Dictionary<PoolEntry, long> announcedAt = [];
    private readonly Queue<(PoolEntry Entry, long At)> order = new();

    /// <param name="fetch">Pulls the unknown entries from a peer, and returns those that wait in the pool then.</param>
    public void Subscribe(Func<PeerId, IReadOnlyList<PoolEntry>, Task<List<PoolEntry>>> fetch) =>
        gossip.Subscribe(new GossipTopic(name) { NeedsHello = true }, message => Validate(message, fetch));

    /// <summary>Announces those of this pool's entries that have not gone round just now.</summary>
    public void Publish(IEnumerable<PoolEntry> entries)
    {
        if (gossip.CountSubscribers(name) == 0) return;
        foreach (var some in Claim(entries).Chunk(PoolMessage.MaxItems))
        {
            _ = gossip.Publish(name, new PoolMessage.Announce(some).ToBytes(), CancellationToken.None);
        }
    }

    /// <summary>Whether this node has lately published or forwarded an entry.</summary>
    public bool WasAnnounced(PoolEntry entry) => WasAnnounced(entry, PullTime);

    private static IReadOnlyList<PoolEntry>? Decode(ReadOnlySpan<byte> payload)
    {
        try
        {
            return PoolMessage.FromBytes(payload) is PoolMessage.Announce { Entries: { Count: > 0 } entries }
                && entries.All(entry => entry.Partition < PoolPartitions.Count)
                    ? entries
                    : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    /// <summary>
    /// Most refusals depend on the height, so a transaction that this pool refuses is no fault of the sender.
    /// </summary>
    private async Task<GossipVerdict> Validate(
        GossipMessage message, Func<PeerId, IReadOnlyList<PoolEntry>, Task<List<PoolEntry>>> fetch)
    {
        if (Decode(message.Payload.Span) is not { } entries) return GossipVerdict.Reject;
        List<PoolEntry> fresh = [.. entries.Where(entry => !WasAnnounced(entry, RepeatPause))];
        if (fresh.Count == 0) return GossipVerdict.Ignore;
        var held = await fetch(message.From, fresh);
        if (2 * held.Count >= entries.Count) return Claim(held).Count > 0 ? GossipVerdict.Accept : GossipVerdict.Ignore;
        // A few good entries must neither carry many bad ones through the network, nor be held back by them.
        Publish(held);
        return GossipVerdict.Ignore;
    }

    private bool WasAnnounced(PoolEntry entry, TimeSpan within)
    {
        lock (gate) return announcedAt.TryGetValue(entry, out var at) && clock.GetElapsedTime(at) < within;
    }

    /// <summary>Notes the entries as announced, and returns those whose pause was over.</summary>
    private List<PoolEntry> Claim(IEnumerable<PoolEntry> entries)
    {
        lock (gate)
        {
            var now = clock.GetTimestamp();
            List<PoolEntry> due = [.. entries.Distinct().Where(entry => !WasAnnounced(entry, RepeatPause))];
            foreach (var entry in due)
            {
                announcedAt[entry] = now;
                order.Enqueue((entry, now));
            }

            while (order.TryPeek(out var oldest)
                && (order.Count > MaxRemembered || clock.GetElapsedTime(oldest.At) >= PullTime))
            {
                order.Dequeue();
                if (announcedAt[oldest.Entry] == oldest.At) announcedAt.Remove(oldest.Entry);
            }

            return due;
        }
    }
}
