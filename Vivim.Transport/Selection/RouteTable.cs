using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Selection;

/// <summary>Keeps the addresses at which peers are dialled, and what came of each. Thread-safe.</summary>
/// <param name="resolve">Finds an address's transport, and what keeps this node from dialling it.</param>
internal sealed class RouteTable(Func<Multiaddr, Route> resolve, TransportPreferences preferences, TimeProvider clock)
{
    /// <summary>Further addresses of a peer are ignored.</summary>
    private const int MaxAddresses = 16;

    private const int MaxPeers = 4_096;
    private const int MaxDoublings = 6;

    private static readonly TimeSpan RemeasureWorking = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RemeasureFailed = TimeSpan.FromMinutes(1);

    /// <summary>A connection that has lasted this long clears its route of earlier breaks.</summary>
    private static readonly TimeSpan StableAge = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private readonly long begun = clock.GetTimestamp();
    private readonly OrderedDictionary<PeerId, List<Entry>> peers = [];

    private TimeSpan Now => clock.GetElapsedTime(begun);

    /// <summary>Replaces a peer's addresses. Those that stay keep their measurements.</summary>
    public void SetAddresses(PeerId peer, IEnumerable<Multiaddr> addresses)
    {
        lock (gate)
        {
            if (!peers.Remove(peer, out var known)) known = [];
            if (peers.Count >= MaxPeers) peers.RemoveAt(0);
            var entries = addresses.Select(address => address.WithoutPeer()).Distinct().Take(MaxAddresses)
                .Select(address => known.Find(entry => entry.Route.Address == address) ?? new Entry(resolve(address)));
            peers.Add(peer, [.. entries]);
        }
    }

    /// <summary>Drops a peer's addresses and their measurements.</summary>
    public void Forget(PeerId peer)
    {
        lock (gate) peers.Remove(peer);
    }

    /// <summary>The selection among a peer's addresses, by what is known now.</summary>
    public SelectionCore Select(PeerId peer)
    {
        lock (gate) return new SelectionCore([.. GetEntries(peer).Select(entry => entry.Route)], preferences);
    }

    /// <summary>The selection among other addresses than the stored ones. It uses any measurement of theirs.</summary>
    public SelectionCore Select(PeerId peer, IEnumerable<Multiaddr> addresses)
    {
        lock (gate)
        {
            var routes = addresses.Distinct().Take(MaxAddresses).Select(address =>
                (Find(peer, address)?.Route ?? resolve(address)) with { Address = address });
            return new SelectionCore([.. routes], preferences);
        }
    }

    /// <summary>The rivals of an address whose measurement is missing or old. None, if there is no choice.</summary>
    public List<Multiaddr> ListDue(PeerId peer, Multiaddr inUse)
    {
        lock (gate)
        {
            var rivals = Select(peer).ListRivals(inUse);
            return rivals.Count < 2 ? [] : rivals.FindAll(address => Find(peer, address)?.DueAt <= Now);
        }
    }

    /// <summary>Whether a peer is still wanted at an address.</summary>
    public bool Contains(PeerId peer, Multiaddr address)
    {
        lock (gate) return Find(peer, address) is not null;
    }

    /// <summary>Notes a handshake that has proven the peer.</summary>
    public void NoteSuccess(PeerId peer, Multiaddr address, TimeSpan roundTrip)
    {
        lock (gate) Find(peer, address)?.Succeed(roundTrip, Now + RemeasureWorking);
    }

    /// <summary>Notes an attempt that has not led to the peer.</summary>
    public void NoteFailure(PeerId peer, Multiaddr address, string failure)
    {
        lock (gate) Find(peer, address)?.Fail(failure, Now + RemeasureFailed);
    }

    /// <summary>
    /// Notes a connection that has ended without a goodbye. A path may pass handshakes and still break connections,
    /// so each break doubles the time until the node considers that route again.
    /// </summary>
    public void NoteBreak(PeerId peer, Multiaddr address, string reason, TimeSpan age)
    {
        lock (gate)
        {
            if (Find(peer, address) is not { } entry) return;
            if (age >= StableAge) entry.Breaks = 0;
            var pause = RemeasureFailed * (1 << Math.Min(entry.Breaks, MaxDoublings));
            entry.Breaks++;
            entry.Fail($"its connection broke: {reason}", Now + pause);
        }
    }

    private List<Entry> GetEntries(PeerId peer) => peers.GetValueOrDefault(peer) ?? [];

    private Entry? Find(PeerId peer, Multiaddr address) =>
        GetEntries(peer).Find(entry => entry.Route.Address == address.WithoutPeer());

    private sealed class Entry(Route route)
    {
        /// <summary>A busy moment only ever lengthens a handshake, so the shortest of a few is nearest to the path's.</summary>
        private const int MaxSamples = 3;

        private readonly Queue<TimeSpan> samples = new();

        public Route Route { get; private set; } = route;

        /// <summary>When to measure the route again.</summary>
        public TimeSpan DueAt { get; private set; }

        public int Breaks { get; set; }

        public void Succeed(TimeSpan roundTrip, TimeSpan dueAt)
        {
            samples.Enqueue(roundTrip);
            if (samples.Count > MaxSamples) samples.Dequeue();
            Route = Route with { RoundTrip = samples.Min(), Failure = null };
            DueAt = dueAt;
        }

        public void Fail(string failure, TimeSpan dueAt)
        {
            Route = Route with { RoundTrip = null, Failure = failure };
            DueAt = dueAt;
        }
    }
}
