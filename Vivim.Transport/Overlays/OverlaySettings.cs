using Vivim.Actors.Settings;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Relay;

namespace Vivim.Transport.Overlays;

/// <summary>The settings of discovery, relays and NAT traversal. hocon/vivim.conf explains each.</summary>
internal sealed record OverlaySettings
{
    public IReadOnlyList<Multiaddr> Bootstrap { get; init; } = [];

    public bool UsesMdns { get; init; }

    /// <summary>Whether the node answers lookups and dials back, and so lets its peers pass its addresses on.</summary>
    public bool Serves { get; init; } = true;

    public int Degree { get; init; } = 8;

    /// <summary>The most operators to which the node holds a link on demand.</summary>
    public int OperatorLinks { get; init; } = 32;

    /// <summary>Whether the node prefers Tor, and would still dial a peer that names only an IP address.</summary>
    public bool PrefersTor { get; init; }

    /// <summary>Whether the operator has listed peers or relays.</summary>
    public bool ListsPeers { get; init; }

    /// <summary>The relays at which the node always reserves.</summary>
    public IReadOnlyList<Multiaddr> Relays { get; init; } = [];

    /// <summary>Null if the node relays for nobody.</summary>
    public RelayLimits? RelayLimits { get; init; }

    public bool TraversesNat { get; init; } = true;

    /// <summary>Whether the operator has said where peers reach the node.</summary>
    public bool IsAnnounced { get; init; }

    /// <summary>Whether the node looks for peers, and keeps a degree.</summary>
    public bool Discovers => Bootstrap.Count > 0 || UsesMdns;

    /// <summary>Why the node dials no operator on demand, or null. A network's first node has nobody to list.</summary>
    public string? DialObstacle => this switch
    {
        { OperatorLinks: 0 } => "peers.discovery.operator-links is 0",
        { Discovers: true } or { Serves: true, ListsPeers: false, PrefersTor: false } => null,
        _ => "this node dials only the peers that you name: add that operator to peers.connect, or set peers.bootstrap",
    };

    /// <exception cref="SettingsException">A value is invalid, or contradicts another.</exception>
    public static OverlaySettings From(SettingsReader reader, TransportPreferences preferences)
    {
        var limits = new RelayLimits
        {
            MaxReservations = (int)reader.Number("peers.relay.max-reservations", 1, 10_000),
            MaxCircuits = (int)reader.Number("peers.relay.max-circuits", 1, 10_000),
            CircuitBytes = reader.Bytes("peers.relay.circuit-bytes", 64 << 10, 1L << 50),
            CircuitTime = reader.Duration("peers.relay.circuit-time", TimeSpan.FromSeconds(10), TimeSpan.FromDays(30)),
        };
        var settings = new OverlaySettings
        {
            Bootstrap = reader.Addresses("peers.bootstrap", "addresses that end in /p2p/ID", NamesPeer),
            UsesMdns = reader.Flag("peers.discovery.mdns"),
            Serves = reader.Flag("peers.discovery.serve"),
            Degree = (int)reader.Number("peers.discovery.degree", 1, 64),
            OperatorLinks = (int)reader.Number("peers.discovery.operator-links", 0, 256),
            Relays = reader.Addresses(
                "peers.relay.use",
                "the relays' own addresses, which end in /p2p/ID and have no /p2p-circuit",
                address => NamesPeer(address) && !CircuitAddress.IsRelayed(address)),
            RelayLimits = reader.Flag("peers.relay.serve") ? limits : null,
            PrefersTor = preferences.Privacy == Privacy.PreferTor,
            TraversesNat = reader.Flag("peers.nat-traversal"),
            IsAnnounced = reader.List("peers.announce").Count > 0,
        };
        reader.RequireTogether(
            "peers.privacy",
            "peers.discovery.mdns",
            !settings.UsesMdns || preferences.Privacy != Privacy.TorOnly,
            "mDNS would reveal the node to its local network");
        return settings;
    }

    private static bool NamesPeer(Multiaddr address) => address is { Peer: not null, Parts.Count: > 1 };
}
