using Vivim.Protocol.Peers;
using static Vivim.Transport.Gossip.GossipParameters;

namespace Vivim.Transport.Gossip;

// IHAVE and IWANT, which bring the messages that the mesh has lost.
internal sealed partial class GossipCore
{
    /// <summary>One id of each IWANT, with the peers that owe it. Checking one id at random keeps this small.</summary>
    private readonly Dictionary<MessageId, List<(GossipPeer Peer, TimeSpan Deadline)>> promises = [];

    /// <summary>Excuses a peer whose messages this node drops unread, and which so cannot keep its promises.</summary>
    public void ReleasePromises(PeerId peer)
    {
        foreach (var owed in promises.Values) owed.RemoveAll(promise => promise.Peer.Id == peer);
    }

    private void Advertise(Mesh mesh)
    {
        var ids = cache.ListRecent(mesh.Topic.Name);
        if (ids.Count == 0) return;
        var others = Shuffle(
            ListSubscribers(mesh).Where(peer => peer.Score.Value >= GossipThreshold && !mesh.Members.Contains(peer)));
        // A mesh loses nothing while its queues have room, but a node with few peers has no others to repair it.
        var recipients = others.Concat(Shuffle(mesh.Members))
            .Take(Math.Max(LazyDegree, (int)(GossipFactor * others.Length)));
        var have = new V1.Control.Types.Have
        {
            Topic = mesh.Topic.Name,
            MessageIds = { Shuffle(ids).Take(MaxIds).Select(id => id.Bytes) },
        };
        Send(recipients, new V1.Rpc { Control = new V1.Control { Haves = { have } } });
    }

    private void OnHaves(GossipPeer peer, IEnumerable<V1.Control.Types.Have> haves)
    {
        if (peer.Score.Value < GossipThreshold) return;
        var missing = new HashSet<MessageId>();
        foreach (var have in haves)
        {
            peer.Counts.Haves++;
            if (peer.Counts.Haves > MaxHaves || FindMesh(peer, have.Topic) is null) continue;
            var ids = have.MessageIds.Take(MaxIds).Where(id => id.Length <= MessageId.MaxBytes)
                .Select(id => new MessageId(id));
            missing.UnionWith(ids.Where(id => !seen.Contains(id)));
        }

        var wanted = Shuffle(missing).Take(MaxIds - peer.Counts.AskedIds).ToList();
        if (wanted.Count == 0) return;
        peer.Counts.AskedIds += wanted.Count;
        promises.TryAdd(wanted[0], []);
        promises[wanted[0]].Add((peer, now + PromiseTimeout));
        var want = new V1.Control.Types.Want { MessageIds = { wanted.Select(id => id.Bytes) } };
        Send([peer], new V1.Rpc { Control = new V1.Control { Wants = { want } } });
    }

    private void OnWants(GossipPeer peer, IEnumerable<V1.Control.Types.Want> wants)
    {
        if (peer.Score.Value < GossipThreshold) return;
        foreach (var id in wants.SelectMany(want => want.MessageIds).Take(MaxIds - peer.Counts.WantedIds))
        {
            peer.Counts.WantedIds++;
            if (cache.Fetch(new MessageId(id), peer.Id) is { } message && FindMesh(peer, message.Topic) is not null)
            {
                Send([peer], new V1.Rpc { Publish = { message } });
            }
        }
    }

    private void PenalizeBrokenPromises()
    {
        foreach (var (id, owed) in promises)
        {
            foreach (var promise in owed.Where(promise => promise.Deadline < now)) promise.Peer.Score.NoteMisbehaviour();
            owed.RemoveAll(promise => promise.Deadline < now);
            if (owed.Count == 0) promises.Remove(id);
        }
    }
}
