using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Gateway;

/// <summary>
/// Carries serialized messages between the nodes of different operators. It loses, repeats and delays some messages.
/// A test can cut each direction of a link.
/// </summary>
internal sealed class PeerNetwork(int seed)
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(60);

    private readonly Lock gate = new();
    private readonly Random random = new(seed);
    private readonly Dictionary<int, PeerRouter> nodes = [];
    private readonly HashSet<(int From, int To)> cuts = [];
    private readonly HashSet<Vote> votes = [];
    private readonly HashSet<(int To, string Channel)> heard = [];

    /// <summary>Of a hundred messages.</summary>
    public int LossPercent { get; set; }

    /// <summary>Of a hundred messages.</summary>
    public int DuplicatePercent { get; set; }

    /// <summary>What becomes of a message of synchronisation, by its sender's number.</summary>
    public Func<int, SyncMessage, SyncMessage> Tamper { get; set; } = static (_, message) => message;

    /// <summary>The faults that nodes have found in their peers.</summary>
    public ConcurrentQueue<(PeerId Peer, string Reason)> Penalties { get; } = [];

    /// <summary>The peer id of a node.</summary>
    public static PeerId IdOf(int node) => PeerId.OfEncodedKey([(byte)node]);

    /// <summary>The part that links a node to this network, as a transport would.</summary>
    public INodePart LinkOf(int node) => new Link(this, node);

    /// <summary>Adds a peer that is no node, for a test that speaks through its router.</summary>
    public PeerRouter Join(int number)
    {
        var router = new PeerRouter();
        router.ConnectOutsiders(new Link(this, number));
        lock (gate) nodes[number] = router;
        return router;
    }

    /// <summary>Whether a peer was sent anything on a channel.</summary>
    public bool HasHeard(int number, string channel)
    {
        lock (gate) return heard.Contains((number, channel));
    }

    /// <summary>A vote that a validator has sent, or null.</summary>
    public Vote? FindVote(PublicKey validator, VoteType type)
    {
        lock (gate) return votes.FirstOrDefault(vote => vote.Validator == validator && vote.Type == type);
    }

    public void Leave(int node)
    {
        lock (gate) nodes.Remove(node);
    }

    /// <summary>The steps for which a validator has sent two different votes.</summary>
    public IReadOnlyList<string> Contradictions()
    {
        lock (gate) return [.. votes.GroupBy(vote => (vote.Validator, vote.Height, vote.Round, vote.Type)).Where(said => said.Count() > 1)
            .Select(said => $"{said.Key}")];
    }

    /// <summary>The last height in which a validator has voted.</summary>
    public ulong LastHeightOf(PublicKey validator)
    {
        lock (gate) return votes.Where(vote => vote.Validator == validator).Select(vote => vote.Height).DefaultIfEmpty().Max();
    }

    public void Cut(int from, int to)
    {
        lock (gate) cuts.Add((from, to));
    }

    public void Heal()
    {
        lock (gate) cuts.Clear();
    }

    private void Send(int from, PeerEnvelope envelope)
    {
        var bytes = envelope.Channel == "sync" ? Tamper(from, SyncMessage.FromBytes(envelope.Bytes.Span)).ToBytes() : envelope.Bytes;
        var arriving = new PeerEnvelope(IdOf(from), envelope.Channel, bytes);
        lock (gate)
        {
            if (envelope.Channel == "votes" && AddressedMessage.FromBytes(bytes.Span).Message is ConsensusMessage.Voted voted)
                votes.Add(voted.Vote);
            foreach (var (to, router) in nodes.Where(to => to.Key != from && (envelope.Peer.IsGroup || envelope.Peer == IdOf(to.Key))))
            {
                if (cuts.Contains((from, to)) || random.Next(100) < LossPercent) continue;
                heard.Add((to, envelope.Channel));
                // What is late is overtaken.
                for (var times = random.Next(100) < DuplicatePercent ? 2 : 1; times > 0; times--)
                    _ = Deliver(router, arriving, random.Next(3) == 0 ? LongestDelay * random.NextDouble() : TimeSpan.Zero);
            }
        }
    }

    private static async Task Deliver(PeerRouter router, PeerEnvelope envelope, TimeSpan delay)
    {
        await Task.Delay(delay);
        await router.Receive(envelope);
    }

    private sealed class Link(PeerNetwork network, int number) : INodePart, IPeerLink
    {
        public PartDeclaration Declaration { get; } = new("link");

        public PeerId Self => IdOf(number);

        public IReadOnlyList<PeerId> Peers
        {
            get
            {
                lock (network.gate)
                    return [.. network.nodes.Keys.Where(other => other != number && !network.cuts.Contains((number, other))).Select(IdOf)];
            }
        }

        public void CheckSettings(SettingsReader settings)
        {
        }

        public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
        {
            yield return NodeStage.Stores;
            node.Peers.ConnectOutsiders(this);
            lock (network.gate) network.nodes[number] = node.Peers;
        }

        public void Send(PeerEnvelope envelope) => network.Send(number, envelope);

        public void Penalize(PeerId peer, Penalty penalty, string reason) => network.Penalties.Enqueue((peer, reason));

        public void Protect(PeerId peer)
        {
        }

        public bool IsProtected(PeerId peer) => true;
    }
}
