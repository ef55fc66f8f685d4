using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using static Vivim.Transport.Gossip.GossipParameters;

namespace Vivim.Transport.Gossip;

// The meshes: joining, GRAFT and PRUNE, and the heartbeat that keeps their degree.
internal sealed partial class GossipCore
{
    private const int MaxBackoffs = 4_096;

    private static readonly TimeSpan MaxBackoff = TimeSpan.FromHours(1);

    /// <summary>Until when a peer may not be grafted in a topic. It outlasts the connection and the subscription.</summary>
    private readonly Dictionary<(string Topic, PeerId Peer), TimeSpan> backoffs = [];

    private long heartbeats;

    /// <summary>The peers to which the node forwards a topic's messages.</summary>
    public List<PeerId> ListMesh(string topic) =>
        [.. meshes.GetValueOrDefault(topic)?.Members.Select(peer => peer.Id) ?? []];

    public void Join(GossipTopic topic)
    {
        var mesh = new Mesh(topic);
        if (!meshes.TryAdd(topic.Name, mesh)) return;
        Announce(topic.Name, isSubscribed: true);
        Graft(mesh, Degree, _ => true);
    }

    public void Leave(string topic)
    {
        if (!meshes.Remove(topic, out var mesh)) return;
        foreach (var peer in mesh.Members.ToList()) Prune(mesh, peer, UnsubscribeBackoff, suggestsPeers: false);
        Announce(topic, isSubscribed: false);
    }

    /// <summary>To be called every <see cref="GossipParameters.Heartbeat"/>. The core has no other clock.</summary>
    public void Beat()
    {
        heartbeats++;
        now += Heartbeat;
        seen.Expire(now);
        PenalizeBrokenPromises();
        UpdateScores();
        foreach (var (key, end) in backoffs)
        {
            // The slack keeps a GRAFT from arriving before the peer's own backoff has ended.
            if (end + (2 * Heartbeat) <= now) backoffs.Remove(key);
        }

        foreach (var mesh in meshes.Values)
        {
            Maintain(mesh);
            Advertise(mesh);
        }

        cache.Shift();
    }

    private static V1.Control.Types.Graft CreateGraft(Mesh mesh) => new() { Topic = mesh.Topic.Name };

    private void Announce(string topic, bool isSubscribed) => Send(
        peers.Values,
        new V1.Rpc { Subscriptions = { new V1.Rpc.Types.Subscription { Subscribe = isSubscribed, Topic = topic } } });

    private void UpdateScores()
    {
        var crowds = peers.Values.Select(peer => peer.Traits.Origin).OfType<string>()
            .CountBy(origin => origin).ToDictionary();
        foreach (var peer in peers.Values)
        {
            peer.Counts = new HeartbeatCounts();
            peer.Score.Neighbours = peer.Traits is { Origin: { } origin, IsProtected: false } ? crowds[origin] : 0;
            peer.Score.Decay(meshes.Values.Any(mesh => mesh.Members.Contains(peer)));
        }

        foreach (var (id, score) in retained)
        {
            score.Decay(isInMesh: false);
            if (!score.HasDebt) retained.Remove(id);
        }
    }

    private void Maintain(Mesh mesh)
    {
        foreach (var peer in mesh.Members.FindAll(peer => peer.Score.Value < 0))
        {
            Prune(mesh, peer, PruneBackoff, suggestsPeers: false);
        }

        if (mesh.Members.Count < LowDegree) Graft(mesh, Degree - mesh.Members.Count, _ => true);
        if (mesh.Members.Count > HighDegree) CutDown(mesh);
        Graft(mesh, OutboundDegree - mesh.Members.Count(peer => peer.Traits.IsOutbound), peer => peer.Traits.IsOutbound);
        if (heartbeats % OpportunisticGraftHeartbeats != 0 || mesh.Members.Count < 2) return;

        var median = mesh.Members.Select(peer => peer.Score.Value).Order().ElementAt(mesh.Members.Count / 2);
        if (median < OpportunisticGraftThreshold) Graft(mesh, OpportunisticGraftPeers, peer => peer.Score.Value > median);
    }

    /// <summary>
    /// Keeps the best peers and some at random. Dialled ones come first, so inbound peers cannot take the mesh over.
    /// </summary>
    private void CutDown(Mesh mesh)
    {
        var byScore = Shuffle(mesh.Members).OrderByDescending(peer => peer.Score.Value).ToList();
        List<GossipPeer> ranked = [.. byScore.Take(ScoreDegree), .. Shuffle(byScore.Skip(ScoreDegree))];
        var dialled = ranked.Where(peer => peer.Traits.IsOutbound).Take(OutboundDegree);
        foreach (var peer in dialled.Union(ranked).Skip(Degree)) Prune(mesh, peer, PruneBackoff, suggestsPeers: true);
    }

    private void Graft(Mesh mesh, int count, Func<GossipPeer, bool> fits)
    {
        if (count <= 0) return;
        var eligible = ListSubscribers(mesh).Where(peer =>
            fits(peer) && peer.Score.Value >= 0 && !mesh.Members.Contains(peer)
            && !backoffs.ContainsKey((mesh.Topic.Name, peer.Id)));
        var chosen = Shuffle(eligible).Take(count).ToList();
        mesh.Members.AddRange(chosen);
        Send(chosen, new V1.Rpc { Control = new V1.Control { Grafts = { CreateGraft(mesh) } } });
    }

    private void Prune(Mesh mesh, GossipPeer peer, TimeSpan backoff, bool suggestsPeers)
    {
        mesh.Members.Remove(peer);
        BackOff(mesh, peer, backoff);
        var prune = new V1.Control.Types.Prune { Topic = mesh.Topic.Name, BackoffSeconds = (ulong)backoff.TotalSeconds };
        if (suggestsPeers)
        {
            var others = ListSubscribers(mesh)
                .Where(one => one != peer && one.Score.Value >= 0 && !one.Traits.Record.IsEmpty);
            prune.Peers.AddRange(Shuffle(others).Take(ExchangedPeers).Select(one => new V1.Control.Types.PeerInfo
            {
                PeerId = ByteString.CopyFrom(one.Id.ToBytes()),
                SignedPeerRecord = one.Traits.Record,
            }));
        }

        Send([peer], new V1.Rpc { Control = new V1.Control { Prunes = { prune } } });
    }

    private void BackOff(Mesh mesh, GossipPeer peer, TimeSpan backoff)
    {
        var key = (mesh.Topic.Name, peer.Id);
        var isKnown = backoffs.TryGetValue(key, out var end);
        if (isKnown ? end < now + backoff : backoffs.Count < MaxBackoffs) backoffs[key] = now + backoff;
    }

    private void OnGraft(GossipPeer peer, string topic)
    {
        if (FindMesh(peer, topic) is not { } mesh || mesh.Members.Contains(peer)) return;
        // The peer's clock may be a heartbeat ahead of this one.
        var isEarly = backoffs.TryGetValue((topic, peer.Id), out var end) && end > now + Heartbeat;
        if (isEarly) peer.Score.NoteMisbehaviour();
        if (isEarly || peer.Score.Value < 0)
        {
            Prune(mesh, peer, PruneBackoff, suggestsPeers: false);
        }
        else if (mesh.Members.Count >= HighDegree && !peer.Traits.IsOutbound)
        {
            Prune(mesh, peer, PruneBackoff, suggestsPeers: true);
        }
        else
        {
            peer.Topics.Add(topic);
            mesh.Members.Add(peer);
        }
    }

    private void OnPrune(GossipPeer peer, V1.Control.Types.Prune prune)
    {
        if (FindMesh(peer, prune.Topic) is not { } mesh) return;
        var wasMember = mesh.Members.Remove(peer);
        var backoff = TimeSpan.FromSeconds(Math.Min(prune.BackoffSeconds, MaxBackoff.TotalSeconds));
        BackOff(mesh, peer, prune.BackoffSeconds > 0 ? backoff : PruneBackoff);
        // Each record costs a signature check, so a peer cannot suggest more by repeating its PRUNE.
        if (!wasMember || peer.Score.Value < 0) return;
        List<ByteString> records =
            [.. prune.Peers.Take(ExchangedPeers).Select(one => one.SignedPeerRecord).Where(one => !one.IsEmpty)];
        if (records.Count > 0) outputs.Add(new GossipOutput.Suggest(peer.Id, records));
    }

    private sealed class Mesh(GossipTopic topic)
    {
        public GossipTopic Topic => topic;

        public List<GossipPeer> Members { get; } = [];
    }
}
