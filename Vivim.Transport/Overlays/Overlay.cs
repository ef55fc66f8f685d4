using System.Net.Sockets;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery;
using Vivim.Transport.Discovery.Kademlia;
using Vivim.Transport.Discovery.Mdns;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Nat;
using Vivim.Transport.Relay;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Overlays;

/// <summary>
/// Puts discovery, relays and NAT traversal on a transport (docs/spec/discovery.md). Four workers run their loops.
/// </summary>
internal sealed class Overlay : IDisposable
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);

    private readonly KademliaService kademlia;
    private readonly PeerExchange exchange;
    private readonly AutoNat autoNat;
    private readonly DegreeKeeper keeper;
    private readonly PunchPort? punchPort;
    private MdnsService? mdns;
    private KnownPeersFile? knownPeers;

    /// <param name="key">Signs the vouchers of reservations.</param>
    public Overlay(MultiTransport transport, SigningKey key, OverlaySettings settings)
    {
        Transport = transport;
        Settings = settings;
        Gate = new DialGate(transport, transport.Context.Clock);
        Directory = new PeerDirectory(transport);
        kademlia = new KademliaService(transport, Directory, Gate);
        exchange = new PeerExchange(transport, Directory);
        Finder = new PeerFinder(transport, Directory, kademlia, exchange);
        autoNat = new AutoNat(transport);
        Monitor = new NatMonitor(transport, autoNat);
        Dialer = new OnDemandDialer(Finder, settings.DialObstacle, settings.OperatorLinks);
        Reservations = new RelayReservations(transport, settings.Relays, () => NeedsRelays);
        keeper = new DegreeKeeper(transport, Directory, Gate, Reservations, settings.Discovers ? settings.Degree : 0)
        {
            IsHeld = peer => Dialer.State.Held.Contains(peer),
        };
        Relay = settings.RelayLimits is { } limits ? new RelayService(transport, key, limits) : null;
        if (TraversalObstacle is not null) return;
        punchPort = new PunchPort();
        Puncher = new HolePuncher(transport, punchPort, Monitor, Gate);
    }

    public MultiTransport Transport { get; }

    public OverlaySettings Settings { get; }

    public DialGate Gate { get; }

    public PeerDirectory Directory { get; }

    public PeerFinder Finder { get; }

    public OnDemandDialer Dialer { get; }

    /// <summary>Null if the node keeps no degree.</summary>
    public DegreeKeeper? Keeper => Settings.Discovers ? keeper : null;

    public NatMonitor Monitor { get; }

    /// <summary>Null if there is a <see cref="TraversalObstacle"/>.</summary>
    public HolePuncher? Puncher { get; }

    public RelayReservations Reservations { get; }

    /// <summary>Null if the node relays for nobody.</summary>
    public RelayService? Relay { get; }

    /// <summary>Why the node neither checks its reachability nor punches holes, or null.</summary>
    public string? TraversalObstacle => Settings switch
    {
        { TraversesNat: false } => "peers.nat-traversal is off",
        _ when !MayDialTcp => "peers.privacy or peers.transports keeps the node from revealing its address over TCP",
        { Discovers: false, Relays.Count: 0 } => "the node has neither peers.bootstrap nor peers.relay.use",
        _ => null,
    };

    /// <summary>Why the node does not check its reachability, or null.</summary>
    public string? CheckObstacle => TraversalObstacle
        ?? (Settings.IsAnnounced ? "the node relies on peers.announce" : null)
        ?? (Transport.BoundAddresses.Count == 0 ? "the node does not listen; to be reachable, set peers.listen" : null);

    /// <summary>A node without an address needs no check to know that nobody can dial it.</summary>
    private bool NeedsRelays => Monitor.Verdict.Reachability == Reachability.Private
        || (Settings is { Discovers: true, Serves: true, Relays.Count: 0 }
            && Transport.ConfiguredAddresses.Count == 0
            && Transport.Transports.Preferences.Forbid(TransportType.Relay) is null);

    private bool MayDialTcp =>
        Transport.Privacy == Privacy.Any && Transport.Transports.Preferences.Forbid(TransportType.Tcp) is null;

    /// <summary>
    /// Adds the protocols. Call it before the transport listens, so that no peer meets the node without them.
    /// </summary>
    public void Serve()
    {
        if (Settings.Serves)
        {
            Transport.Handle(KademliaService.ProtocolId, maxPerConnection: 32, kademlia.Serve);
            Transport.Handle(PeerExchange.ProtocolId, maxPerConnection: 2, exchange.Serve);
            if (MayDialTcp) Transport.Handle(AutoNat.ProtocolId, maxPerConnection: 2, autoNat.Serve);
        }

        Transport.Router.OnSuggestion = Directory.AddRecords;
        foreach (var tcp in Transport.Transports.All.OfType<TcpTransport>()) tcp.PunchPort = punchPort;
        Reservations.Start();
        Relay?.Start();
        Puncher?.Start();
    }

    /// <summary>Loads the first candidates. Call it once the transport listens, and before the loops are listed.</summary>
    /// <param name="file">Null if the contacts are not to outlast the node.</param>
    /// <exception cref="IOException">The port of mDNS cannot be used.</exception>
    public void Join(KnownPeersFile? file)
    {
        if (Keeper is null) return;

        foreach (var hint in file?.Read() ?? []) Directory.AddCandidate(hint);
        var bootstrap = Settings.Bootstrap.GroupBy(one => one.Peer.GetValueOrDefault(), one => one.WithoutPeer());
        foreach (var peer in bootstrap.Where(peer => peer.Key != Transport.Self))
        {
            Directory.Pin(new PeerHint(peer.Key, [.. peer], Subnet.Own));
        }
        knownPeers = file;
        if (Settings.UsesMdns) StartMdns();
    }

    /// <summary>Lists the loops that find peers and remember them.</summary>
    public IEnumerable<Loop> ListDiscoveryLoops()
    {
        yield return Loop.Tick(TimeSpan.FromSeconds(1), "contacts", _ => Directory.Observe());
        if (knownPeers is { } file) yield return Loop.Tick(SaveInterval, "known-peers", _ => file.Write(Directory));
        if (Keeper is not null) yield return Finder.CreateLoop(Keeper);
        foreach (var loop in mdns?.Loops ?? []) yield return loop;
    }

    /// <summary>Lists the loop that keeps the degree and closes what lookups have opened, if the node does either.</summary>
    public IEnumerable<Loop> ListDegreeLoops() => Settings.Discovers || Dialer.Obstacle is null ? [keeper.Loop] : [];

    /// <summary>Lists the loops that check reachability and punch holes.</summary>
    public IEnumerable<Loop> ListNatLoops()
    {
        if (CheckObstacle is null) yield return Monitor.Loop;
        if (Puncher is not null) yield return Puncher.Loop;
    }

    public void Dispose()
    {
        mdns?.Dispose();
        punchPort?.Dispose();
    }

    private void StartMdns()
    {
        try
        {
            mdns = new MdnsService(Transport, Directory);
            mdns.Start();
        }
        catch (SocketException e)
        {
            throw new IOException($"mDNS cannot use UDP port 5353: {e.Message}: turn vivim.peers.discovery.mdns off", e);
        }
    }
}
