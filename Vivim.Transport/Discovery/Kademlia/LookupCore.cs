using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Transport.Discovery.Kademlia;

/// <summary>
/// One iterative lookup (libp2p/specs, kad-dht, "Peer routing"). It ends when the closest peers that it knows of have
/// answered. A deterministic core.
/// </summary>
internal sealed class LookupCore(PeerId self, KadKey target)
{
    /// <summary>α: the queries under way at once.</summary>
    private const int Concurrency = 3;

    /// <summary>Peers that keep naming closer ones cannot prolong a lookup beyond this.</summary>
    private const int MaxQueries = 64;

    /// <summary>Addresses in answers are unsigned, so one liar must not be able to hide a peer by naming it first.</summary>
    private const int MaxHintsPerPeer = 3;

    private readonly Dictionary<PeerId, Entry> entries = [];
    private int queries;

    private enum State
    {
        Waiting,
        Asked,
        Answered,
    }

    /// <summary>Takes peers from the routing table or from an answer.</summary>
    public void Add(IEnumerable<PeerHint> hints)
    {
        foreach (var hint in hints.Where(hint => hint.Peer != self))
        {
            if (!entries.TryGetValue(hint.Peer, out var entry))
            {
                entry = new Entry(KadKey.Of(hint.Peer).DistanceTo(target));
                entries[hint.Peer] = entry;
            }

            var isKnown = entry.Hints.Exists(known => known.Addresses.SequenceEqual(hint.Addresses));
            if (!isKnown && entry.Hints.Count < MaxHintsPerPeer) entry.Hints.Add(hint);
        }
    }

    /// <summary>The peers to ask now. If there are none and no query is under way, the lookup is over.</summary>
    public List<PeerHint> TakeNext()
    {
        var room = Math.Min(Concurrency - entries.Values.Count(entry => entry.State == State.Asked), MaxQueries - queries);
        var next = entries.Values.Where(entry => !entry.HasFailed).OrderBy(entry => entry.Distance)
            .Take(RoutingTable.BucketSize)
            .Where(entry => entry.State == State.Waiting).Take(room).ToList();
        queries += next.Count;
        foreach (var entry in next) entry.State = State.Asked;
        return [.. next.Select(entry => entry.Hints[entry.Failures])];
    }

    public void NoteAnswer(PeerId peer, IEnumerable<PeerHint> closer)
    {
        entries[peer].State = State.Answered;
        Add(closer.Take(RoutingTable.BucketSize));
    }

    public void NoteFailure(PeerId peer)
    {
        entries[peer].State = State.Waiting;
        entries[peer].Failures++;
    }

    private sealed class Entry(UInt128 distance)
    {
        public UInt128 Distance => distance;

        public List<PeerHint> Hints { get; } = [];

        public State State { get; set; }

        public int Failures { get; set; }

        public bool HasFailed => Failures >= Hints.Count;
    }
}
