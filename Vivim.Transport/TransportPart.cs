using System.Runtime.CompilerServices;
using Akka.Streams;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Actors.Supervision;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Bridge;
using Vivim.Transport.Discovery;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Overlays;
using Vivim.Transport.Queries;
using Vivim.Transport.Scores;
using Vivim.Transport.Workers;

namespace Vivim.Transport;

/// <summary>
/// The link to other operators, as a part of a node. It is off unless the node listens, has or seeks peers, or uses Tor.
/// It offers <see cref="NodePeers"/> and <see cref="TransportDoctor"/>.
/// It must come before the parts that use it, and one of them must offer a <see cref="PeerGreeting"/> by the stage Cluster.
/// </summary>
public sealed class TransportPart : INodePart
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("transport");

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => PeerSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (settings, log) = (PeerSettings.From(node.Settings), node.Loggers.CreateLogger<TransportPart>());

        yield return NodeStage.Stores;
        node.Backup.LeaveOut("the folder banned-peers, which you can copy");
        var folder = new PeerFolder(settings.Network, node.Folder.FullPath);
        List<Multiaddr> configured = [.. settings.Connect, .. folder.ListedPeers(), .. settings.Overlay.Relays];
        var hasPeers = configured.Count > 0 || settings.Overlay.Discovers;
        if (settings.Listen.Count == 0 && !hasPeers && settings.Transports.Tor is { Socks: null, Control: null })
        {
            var unused = node.OwnAsync(CreateTransports(settings, onion: null, node.Clock, log));
            node.Offers.Add(new TransportDoctor(unused, running: null, node.Clock));
            node.Offers.Add(new TransportOff());
            yield break;
        }

        var (book, bans) = (new PeerBook(node.Clock), new BanFolder(Path.Combine(node.Folder.FullPath, "banned-peers")));
        foreach (var (peer, reason) in bans.Read()) book.Ban(peer, reason);
        var key = node.Own(folder.Key(node.Cluster.IsAlone ? null : node.Cluster.Name));
        var onion = settings.Transports.Tor.Control is null ? null : DeriveOnionKey(key);
        var transports = CreateTransports(settings, onion, node.Clock, log);
        var transport = node.OwnAsync(new MultiTransport(key, transports, settings.Limits, book, node.Clock, log));
        var bridge = new PeerBridge(transport, book, (peer, reason) => Report(node, book, log, peer, reason));
        node.Peers.ConnectOutsiders(bridge);
        node.Peers.Gossip = transport.Gossip;
        var overlay = node.Own(new Overlay(transport, key, settings.Overlay with { ListsPeers = configured.Count > 0 }));
        node.Peers.Dialer = overlay.Dialer;

        yield return NodeStage.Sync;
        book.OnBan((peer, ban) => Publish(node, book, SupervisionKind.PeerBanned, peer, ban.Reason));
        bridge.Start(
            node.Offers.Require<PeerGreeting>(), new BridgeContext(node.Peers, book, node.System.Materializer(), StallLimit, node.Clock));
        if (settings.ServesPerf) transport.Handle(Perf.ProtocolId, maxPerConnection: 4, Perf.Answer);
        overlay.Serve();
        await Listen(
            overlay,
            settings,
            onion,
            new KnownPeersFile(Path.Combine(node.Folder.FullPath, KnownPeersFile.Name), log),
            log);
        var wanted = new WantedPeers(transport, book, settings.Worker.RetryPolicy, node.Clock, log);
        foreach (var addresses in configured.GroupBy(address => address.Peer.GetValueOrDefault()).Where(one => one.Key != transport.Self))
            wanted.Want(addresses.Key, [.. addresses.Select(address => address.WithoutPeer())]);
        node.Offers.Add(new NodePeers(overlay, wanted, bans) { Limits = settings.Limits });
        node.Offers.Add(new TransportDoctor(transports, overlay, node.Clock));
        TransportMetrics.Watch(node.Meter, transport, bridge, wanted, book);
        OverlayMetrics.Watch(node.Meter, overlay);
        StartWork(node, settings, wanted, overlay);
    }

    private static void StartWork(PartContext node, PeerSettings settings, WantedPeers wanted, Overlay overlay)
    {
        foreach (var loop in overlay.Transport.Upkeep) node.StartLoop(loop);
        node.StartWorkerEarly(settings.Worker, () => new P2PConnectWorker(wanted, overlay));
        node.StartWorkerEarly(settings.DiscoveryWorker, () => new DiscoveryWorker(overlay));
        node.StartWorkerEarly(settings.RelayWorker, () => new RelayWorker(overlay));
        node.StartWorkerEarly(settings.NatWorker, () => new NatTraversalWorker(overlay));
    }

    private static OnionKey DeriveOnionKey(SigningKey peerKey)
    {
        try
        {
            return new OnionKey(peerKey);
        }
        catch (PlatformNotSupportedException e)
        {
            throw new StartException($"{e.Message}: remove vivim.peers.tor.control");
        }
    }

    private static TransportSet CreateTransports(PeerSettings settings, OnionKey? onion, TimeProvider clock, ILogger log)
    {
        try
        {
            return settings.Transports.CreateTransports(onion, clock, log);
        }
        catch (IOException e)
        {
            throw new StartException(e.Message);
        }
    }

    private static async Task Listen(
        Overlay overlay, PeerSettings settings, OnionKey? onion, KnownPeersFile known, ILogger log)
    {
        var transport = overlay.Transport;
        Multiaddr[] hidden = onion is null ? [] : [onion.Address];
        Multiaddr[] announced = settings.Announce.Count > 0 ? [.. settings.Announce.Union(hidden)] : [];
        try
        {
            await transport.Listen([.. settings.Listen, .. hidden], announced);
            overlay.Join(known);
        }
        catch (IOException e)
        {
            throw new StartException(e.Message);
        }

        var self = transport.Self;
        if (transport.Addresses.Count == 0) log.LogInformation("this node is the peer {Peer}; it dials, and does not listen", self);
        foreach (var address in transport.Addresses) log.LogInformation("peers reach this node at {Address}", address.WithPeer(self));
    }

    private static void Report(PartContext node, PeerBook book, ILogger log, PeerId peer, string? reason)
    {
        var level = book.IsProtected(peer) ? LogLevel.Information : LogLevel.Debug;
        if (reason is null) log.Log(level, "the peer {Peer} is connected", peer);
        else log.Log(level, "the peer {Peer} is disconnected: {Reason}", peer, reason);
        Publish(node, book, reason is null ? SupervisionKind.PeerConnected : SupervisionKind.PeerDisconnected, peer, reason ?? "");
    }

    /// <summary>Strangers cost nothing to make, and could push all else out of the supervision log. Metrics count them instead.</summary>
    private static void Publish(PartContext node, PeerBook book, SupervisionKind kind, PeerId peer, string detail)
    {
        if (book.IsProtected(peer) || book.StandingOf(peer).Ban is { Until: null })
            node.System.EventStream.Publish(new SupervisionNotice(kind, $"/peers/{peer}", FailureCause.None, detail));
    }
}
