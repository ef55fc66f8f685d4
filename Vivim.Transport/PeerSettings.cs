using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Overlays;
using Vivim.Transport.Workers;

namespace Vivim.Transport;

/// <summary>The section <c>peers</c>. hocon/vivim.conf explains each setting.</summary>
/// <param name="Network">The folder of the genesis, the keys and the file <c>peers</c>.</param>
internal sealed record PeerSettings(
    IReadOnlyList<Multiaddr> Listen,
    IReadOnlyList<Multiaddr> Announce,
    IReadOnlyList<Multiaddr> Connect,
    TransportSettings Transports,
    ConnectionLimits Limits,
    bool ServesPerf,
    string Network,
    WorkerConfig Worker)
{
    public required OverlaySettings Overlay { get; init; }

    public required WorkerConfig DiscoveryWorker { get; init; }

    public required WorkerConfig RelayWorker { get; init; }

    public required WorkerConfig NatWorker { get; init; }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static PeerSettings From(SettingsReader reader)
    {
        var limits = new ConnectionLimits
        {
            MaxPerAddress = (int)reader.Number("peers.max-per-address", 1, 100_000),
            MaxStreams = (int)reader.Number("peers.max-streams", 32, 4_096),
        };
        var listen = reader.Addresses(
            "peers.listen",
            "IP addresses with a port, such as /ip4/0.0.0.0/tcp/4001, alone or followed by /ws, /wss or /http, "
            + "or such as /ip4/0.0.0.0/udp/443/quic-v1/http or /ip4/0.0.0.0/tcp/4005/http/webrtc",
            TransportSettings.CanListenOn);
        var announce = reader.Addresses(
            "peers.announce", "addresses such as /dns4/example.org/tcp/4001", address => address.Peer is null);
        var transports = TransportSettings.From(reader, listen, announce);
        return new PeerSettings(
            listen,
            announce,
            reader.Addresses(
                "peers.connect",
                "addresses that end in /p2p/ID",
                address => address is { Peer: not null, Parts.Count: > 1 }),
            transports,
            reader.Number("peers.high-water", 0, 100_000) is > 0 and var highWater ? limits with { HighWater = (int)highWater } : limits,
            reader.Flag("peers.perf"),
            reader.Text("network") is { Length: > 0 } network ? network : reader.Text("data"),
            new WorkerSection(reader, P2PConnectWorker.TypeName).ReadConfig())
        {
            Overlay = OverlaySettings.From(reader, transports.Preferences),
            DiscoveryWorker = new WorkerSection(reader, Workers.DiscoveryWorker.TypeName).ReadConfig(),
            RelayWorker = new WorkerSection(reader, Workers.RelayWorker.TypeName).ReadConfig(),
            NatWorker = new WorkerSection(reader, NatTraversalWorker.TypeName).ReadConfig(),
        };
    }
}
