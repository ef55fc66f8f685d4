using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using static Vivim.Transport.Gossip.GossipParameters;

namespace Vivim.Transport.Gossip;

/// <summary>
/// The router of gossipsub 1.1 (docs/spec/discovery.md). A deterministic core: signatures, validation and streams are its
/// caller's. A message passes <see cref="Receive"/>, <see cref="BeginValidation"/> and <see cref="EndValidation"/>, and is
/// forwarded only then. This file has the peers and the messages.
/// </summary>
/// <param name="chance">Returns random numbers.</param>
internal sealed partial class GossipCore(Func<double> chance)
{
    private const int MaxRetainedScores = 1_024;

    private readonly Dictionary<PeerId, GossipPeer> peers = [];
    private readonly Dictionary<string, Mesh> meshes = new(StringComparer.Ordinal);

    /// <summary>The scores of peers that have left with a debt, so that reconnecting clears nothing.</summary>
    private readonly Dictionary<PeerId, GossipScore> retained = [];

    /// <summary>The peers that have sent each message under validation. The first one has delivered it.</summary>
    private readonly Dictionary<MessageId, List<GossipPeer>> validating = [];

    private readonly SeenCache seen = new();
    private readonly MessageCache cache = new();
    private List<GossipOutput> outputs = [];
    private TimeSpan now;

    /// <summary>Returns what must be done since the last call.</summary>
    public List<GossipOutput> TakeOutputs()
    {
        var taken = outputs;
        outputs = [];
        return taken;
    }

    /// <summary>Adds a connected peer, or updates its traits.</summary>
    public void SetPeer(PeerId id, PeerTraits traits)
    {
        if (!peers.TryGetValue(id, out var peer))
        {
            peer = new GossipPeer(id, traits, retained.Remove(id, out var score) ? score : new GossipScore());
            peers[id] = peer;
        }

        peer.Traits = traits;
        peer.Score.IsProtected = traits.IsProtected;
    }

    public void RemovePeer(PeerId id)
    {
        if (!peers.Remove(id, out var peer)) return;
        foreach (var mesh in meshes.Values) mesh.Members.Remove(peer);
        if (peer.Score.HasDebt && retained.Count < MaxRetainedScores) retained[id] = peer.Score;
    }

    /// <summary>The first RPC on each new stream. It repeats any GRAFT, because the peer may have restarted.</summary>
    public V1.Rpc Introduce(PeerId id)
    {
        var rpc = new V1.Rpc { Control = new V1.Control() };
        foreach (var mesh in meshes.Values)
        {
            rpc.Subscriptions.Add(new V1.Rpc.Types.Subscription { Subscribe = true, Topic = mesh.Topic.Name });
            if (mesh.Members.Exists(peer => peer.Id == id)) rpc.Control.Grafts.Add(CreateGraft(mesh));
        }

        return rpc;
    }

    /// <summary>The score of a connected peer, or 0.</summary>
    public double GetScore(PeerId id) => peers.GetValueOrDefault(id)?.Score.Value ?? 0;

    public int CountSubscribers(string topic) => meshes.TryGetValue(topic, out var mesh) ? ListSubscribers(mesh).Count() : 0;

    /// <summary>Takes a signed message of this node. It goes to every subscriber, and not only to the mesh.</summary>
    /// <returns>The peers to send it to.</returns>
    public List<PeerId> Publish(V1.PubsubMessage message)
    {
        if (!meshes.TryGetValue(message.Topic, out var mesh)) return [];
        var id = MessageId.Of(message);
        seen.Add(id, now);
        cache.Add(id, message);
        return [.. ListSubscribers(mesh).Where(peer => peer.Score.Value >= PublishThreshold).Select(peer => peer.Id)];
    }

    /// <summary>Handles a peer's subscriptions and control messages.</summary>
    /// <returns>The new messages, whose signatures the caller must verify.</returns>
    public List<V1.PubsubMessage> Receive(PeerId from, V1.Rpc rpc)
    {
        if (!peers.TryGetValue(from, out var peer) || !Count(peer, rpc)) return [];
        foreach (var subscription in rpc.Subscriptions) OnSubscription(peer, subscription);
        if (peer.Score.Value < GraylistThreshold) return [];
        if (rpc.Control is { } control)
        {
            foreach (var graft in control.Grafts) OnGraft(peer, graft.Topic);
            foreach (var prune in control.Prunes) OnPrune(peer, prune);
            OnHaves(peer, control.Haves);
            OnWants(peer, control.Wants);
        }

        return [.. rpc.Publish.Where(message => IsNew(peer, message))];
    }

    /// <summary>Notes that a message's signature is wrong. Its id stays unseen, because the forger chose it.</summary>
    public void NoteForgery(PeerId from) => peers.GetValueOrDefault(from)?.Score.NoteInvalidMessage();

    /// <summary>Takes a message whose signature holds.</summary>
    /// <returns>False if it must not be validated: another copy was faster, or too many messages wait.</returns>
    public bool BeginValidation(PeerId from, V1.PubsubMessage message)
    {
        if (!peers.TryGetValue(from, out var peer) || !IsNew(peer, message)) return false;
        var id = MessageId.Of(message);
        promises.Remove(id);
        // The id stays unseen, so that a later copy or an IHAVE still brings the message.
        var isFull = peer.Traits.IsTrusted
            ? peer.Validating >= MaxValidatingPerPeer
            : peer.Validating >= MaxValidatingPerStranger || validating.Count >= MaxValidating;
        if (isFull) return false;
        seen.Add(id, now);
        validating[id] = [peer];
        peer.Validating++;
        return true;
    }

    /// <summary>Forwards an accepted message to the mesh.</summary>
    /// <param name="author">It needs no copy.</param>
    public void EndValidation(V1.PubsubMessage message, PeerId author, GossipVerdict verdict)
    {
        var id = MessageId.Of(message);
        if (!validating.Remove(id, out var senders)) return;
        senders[0].Validating--;
        if (verdict == GossipVerdict.Reject) senders.ForEach(sender => sender.Score.NoteInvalidMessage());
        if (verdict != GossipVerdict.Accept || !meshes.TryGetValue(message.Topic, out var mesh)) return;
        senders[0].Score.NoteFirstDelivery();
        cache.Add(id, message);
        Send(mesh.Members.Where(peer => peer.Id != author && !senders.Contains(peer)), new V1.Rpc { Publish = { message } });
    }

    private bool IsNew(GossipPeer peer, V1.PubsubMessage message)
    {
        if (FindMesh(peer, message.Topic) is null) return false;
        var id = MessageId.Of(message);
        if (!validating.TryGetValue(id, out var senders)) return !seen.Contains(id);
        if (!senders.Contains(peer)) senders.Add(peer);
        return false;
    }

    /// <returns>False if the peer has used up this heartbeat's allowance.</returns>
    private bool Count(GossipPeer peer, V1.Rpc rpc)
    {
        var counts = peer.Counts;
        counts.Messages += rpc.Publish.Count;
        counts.ControlEntries += rpc.Subscriptions.Count;
        if (rpc.Control is { } control)
        {
            counts.ControlEntries += control.Grafts.Count + control.Prunes.Count + control.Haves.Count + control.Wants.Count;
        }

        if (counts.ControlEntries <= MaxControlEntries) return counts.Messages <= MaxMessages;
        if (counts.HasFlooded) return false;
        counts.HasFlooded = true;
        peer.Score.NoteMisbehaviour();
        outputs.Add(new GossipOutput.Blame(
            peer.Id, $"sent more than {MaxControlEntries} control messages of gossip in a second"));
        return false;
    }

    private void OnSubscription(GossipPeer peer, V1.Rpc.Types.Subscription subscription)
    {
        var topic = subscription.Topic;
        if (!subscription.Subscribe)
        {
            peer.Topics.Remove(topic);
            meshes.GetValueOrDefault(topic)?.Members.Remove(peer);
        }
        else if (meshes.ContainsKey(topic) || (topic.Length <= MaxTopicLength && peer.Topics.Count < MaxTopicsPerPeer))
        {
            peer.Topics.Add(topic);
        }
    }

    /// <summary>The mesh of a joined topic, or null if there is none or the peer may not take part.</summary>
    private Mesh? FindMesh(GossipPeer peer, string topic) =>
        meshes.TryGetValue(topic, out var mesh) && (peer.Traits.IsGreeted || !mesh.Topic.NeedsHello) ? mesh : null;

    private IEnumerable<GossipPeer> ListSubscribers(Mesh mesh) =>
        peers.Values.Where(peer => peer.Topics.Contains(mesh.Topic.Name) && FindMesh(peer, mesh.Topic.Name) is not null);

    private void Send(IEnumerable<GossipPeer> to, V1.Rpc rpc)
    {
        List<PeerId> ids = [.. to.Select(peer => peer.Id)];
        if (ids.Count > 0) outputs.Add(new GossipOutput.Send(ids, rpc));
    }

    private T[] Shuffle<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => chance())];
}
