using Microsoft.Extensions.Logging;
using Vivim.Actors.Peers;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Messages;
using Vivim.Transport.Scores;
using Vivim.Transport.Selection;
using Vivim.Transport.Yamux;

namespace Vivim.Transport.Libp2p;

/// <summary>What a transport has done since its start, over all connections.</summary>
/// <param name="FailedHandshakes">Inbound connections that ended before they had proven a peer id.</param>
public sealed record TransportTotals(long BytesReceived, long BytesSent, long FailedDials, long FailedHandshakes);

/// <summary>
/// libp2p over any number of transports: multistream-select, Noise and yamux, with identify and ping
/// (docs/spec/transport.md). The transports share one identity, one set of limits and one queue of messages, so a message
/// that one transport has failed to deliver goes out on the next under the same id.
/// </summary>
public sealed partial class MultiTransport : ITransport
{
    private const int QueuedEvents = 4_096;
    private const int QueuedMessages = 256;

    private readonly Lock gate = new();
    private readonly CancellationTokenSource stop = new();
    private readonly OrderedDictionary<Libp2pConnection, Task> connections = [];
    private readonly CancellationToken stopping;
    private readonly ConnectionContext context;
    private readonly Upgrader upgrader;
    private readonly TransportSet transports;
    private readonly RouteTable routes;
    private readonly Connector connector;
    private readonly Dialer dialer;
    private readonly Listener listener;
    private readonly Identify identify;
    private readonly Messenger messenger;
    private readonly Subscribers<TransportMessage> messages;
    private readonly Subscribers<IConnection> opened;
    private readonly Subscribers<Disconnection> ended;
    private (long Received, long Sent) bytesOfEnded;
    private volatile int busyStrangers;

    /// <summary>Makes a transport that can dial. It accepts connections after <see cref="Listen"/>.</summary>
    /// <param name="key">The node's identity. The caller disposes of it after the transport.</param>
    /// <param name="book">Says which peers are protected or banned. The transport reports faults to it.</param>
    /// <param name="transports">This object disposes of them.</param>
    internal MultiTransport(
        SigningKey key, TransportSet transports, ConnectionLimits limits, PeerBook book, TimeProvider clock, ILogger log)
    {
        this.transports = transports;
        (Self, stopping) = (PeerId.Of(key.PublicKey), stop.Token);
        routes = new RouteTable(transports.Resolve, transports.Preferences, clock);
        context = new ConnectionContext(new(StringComparer.Ordinal), limits, book, routes, clock, log);
        (messages, opened, ended) = (new(QueuedMessages, log), new(QueuedEvents, log), new(QueuedEvents, log));
        upgrader = new Upgrader(key);
        connector = new Connector(transports, upgrader, context);
        dialer = new Dialer(Self, connector, context, Admit, stopping);
        listener = new Listener(upgrader, context, Admit, stopping);
        identify = new Identify(key, Describe, clock);
        messenger = new Messenger(this, messages, clock);
        Router = new GossipRouter(this, key, context, stopping);
        foreach (var transport in transports.All) transport.Attach(this);
        Handle(Identify.ProtocolId, 4, identify.Tell);
        Handle(Identify.PushProtocolId, 8, identify.HearPush);
        Handle(Ping.ProtocolId, 4, Ping.Answer);
        Handle(Messenger.ProtocolId, 4, messenger.Receive);
        Handle(Libp2pConnection.GoodbyeProtocol, 1, Libp2pConnection.HearGoodbye);
        book.OnBan((peer, ban) => _ = Disconnect(peer, $"banned: {ban.Reason}"));
    }

    public PeerId Self { get; }

    public IReadOnlyList<Multiaddr> Addresses => [.. confirmedAddresses.Union(ConfiguredAddresses).Union(circuitAddresses)];

    /// <summary>The announced addresses, or else the listeners' own.</summary>
    public IReadOnlyList<Multiaddr> ConfiguredAddresses { get; private set; } = [];

    /// <summary>The loops that open connections and listeners need. The transport's owner runs them, and no worker.</summary>
    public IReadOnlyList<Loop> Upkeep =>
    [
        Loop.Tick(YamuxCore.TickInterval, "peer-connections", _ => Tick()) with { RunsWhileStopping = true },
        .. transports.All.SelectMany(transport => transport.Loops),
    ];

    /// <summary>The loops that choose routes and the gossip mesh.</summary>
    public IReadOnlyList<Loop> RoutingLoops => [new RouteMonitor(connector, dialer, context).CreateLoop(Open), Router.Loop];

    public IGossip Gossip => Router;

    /// <summary>The listeners' own addresses, whatever the node announces.</summary>
    public IReadOnlyList<Multiaddr> BoundAddresses { get; private set; } = [];

    public IReadOnlyList<IConnection> Connections => Open();

    /// <summary>The counts for metrics.</summary>
    public TransportTotals Totals
    {
        get
        {
            lock (gate)
            {
                var counts = connections.Keys.Select(connection => connection.Counts).ToList();
                return new TransportTotals(
                    bytesOfEnded.Received + counts.Sum(one => one.BytesReceived),
                    bytesOfEnded.Sent + counts.Sum(one => one.BytesSent),
                    dialer.Failed,
                    listener.Failed);
            }
        }
    }

    /// <summary>Accepts connections from now on. Call it once, before the first dial.</summary>
    /// <param name="addresses">Port 0 picks a free one.</param>
    /// <param name="announced">What to tell peers instead of the listeners' own addresses, such as a router's. May be empty.</param>
    /// <exception cref="IOException">The node cannot listen on an address. The message names it and the cause.</exception>
    public async Task Listen(IEnumerable<Multiaddr> addresses, IReadOnlyList<Multiaddr> announced)
    {
        ConfiguredAddresses = announced;
        foreach (var address in addresses)
        {
            BoundAddresses = [.. BoundAddresses, .. await ListenOn(address)];
            if (announced.Count == 0) ConfiguredAddresses = BoundAddresses;
        }
    }

    public async Task<IConnection> Connect(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation)
    {
        if (addresses.Count > 0) routes.SetAddresses(peer, addresses);
        if (FindConnection(peer) is { } open) return open;
        return await dialer.Dial(peer, addresses, cancellation);
    }

    /// <summary>The addresses at which a peer was last wanted, in the order in which a dial would try them now.</summary>
    public IReadOnlyList<RankedRoute> RankRoutes(PeerId peer) => routes.Select(peer).Rank();

    /// <summary>Says in one sentence which transport carries a peer's traffic, and why.</summary>
    public string ExplainChoice(PeerId peer)
    {
        if (FindConnection(peer) is not { } connection)
        {
            return $"not connected: {context.Book.StandingOf(peer).LastError ?? "no dial of this peer has ended yet"}";
        }

        var reason = connection switch
        {
            { IsRelayed: true } => "no direct connection has opened; `vivim net doctor` says why",
            { IsPunched: true } => "a hole punch has replaced the relayed connection",
            { IsInbound: true } => "the peer has dialled, and has chosen it",
            { Address.Parts: [("webrtc", _)] } when !routes.Contains(peer, connection.Address) =>
                "it has replaced the relayed connection",
            _ when RankRoutes(peer).Count == 0 => "the node has learned that address from other peers",
            _ => routes.Select(peer).Explain(connection.Address),
        };
        var path = connection.Path is null ? "" : $"; the path is {connection.Path}";
        return $"connected over {connection.Transport.ToName()}, because {reason}{path}";
    }

    /// <summary>Checks that a peer answers at an address, without connecting. The peer may be this node itself.</summary>
    /// <returns>The round trip of the handshake.</returns>
    /// <exception cref="IOException">The address has not led to the peer. The message says why.</exception>
    public Task<TimeSpan> Probe(PeerId peer, Multiaddr address, CancellationToken cancellation) =>
        connector.Probe(peer, address, cancellation);

    public Task Disconnect(PeerId peer, string reason)
    {
        // Without addresses, a move to another route that is under way does not bring the peer back.
        routes.Forget(peer);
        return Task.WhenAll(Open().Where(connection => connection.Peer == peer).Select(connection => connection.Close(reason)));
    }

    public ConnectionState StateOf(PeerId peer) =>
        dialer.IsDialing(peer) is var isDialing && FindConnection(peer) is not null ? ConnectionState.Connected
        : isDialing ? ConnectionState.Connecting
        : ConnectionState.Disconnected;

    public Task<SendResult> Send(TransportMessage message, CancellationToken cancellation) =>
        messenger.Send(message, stopping).WaitAsync(cancellation);

    public async Task<IReadOnlyDictionary<PeerId, SendResult>> Broadcast(
        string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation)
    {
        if (Router.IsSubscribed(topic)) return await Router.Broadcast(topic, payload, cancellation);
        var peers = Open().Select(connection => connection.Peer).Distinct().ToList();
        var results = await Task.WhenAll(peers.Select(peer => Send(new TransportMessage(peer, topic, payload), cancellation)));
        return peers.Zip(results).ToDictionary();
    }

    public Task<PeerStream> OpenStream(PeerId peer, string protocol, CancellationToken cancellation) =>
        FindConnection(peer)?.OpenStream(protocol, cancellation)
        ?? Task.FromException<PeerStream>(new IOException($"{peer} is not connected"));

    public void Handle(string protocol, int maxPerConnection, Func<PeerStream, CancellationToken, Task> handler)
    {
        context.Handlers[protocol] = new ProtocolHandler(maxPerConnection, handler);
        PushDescription();
    }

    public void OnMessage(Func<TransportMessage, Task> handler) => messages.Add(handler);

    public void OnConnection(Func<IConnection, Task> handler) => opened.Add(handler);

    public void OnDisconnection(Func<Disconnection, Task> handler) => ended.Add(handler);

    /// <summary>Says goodbye to all peers, and returns when every socket is closed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (stopping.IsCancellationRequested) return;
        await stop.CancelAsync();
        KeyValuePair<Libp2pConnection, Task>[] all;
        lock (gate) all = [.. connections];
        await Task.WhenAll(all.SelectMany(one => (Task[])[one.Key.Close("the node stops"), one.Value]));
        await transports.DisposeAsync();
        messages.Complete();
        opened.Complete();
        ended.Complete();
        upgrader.Dispose();
        stop.Dispose();
    }

    private async Task<IReadOnlyList<Multiaddr>> ListenOn(Multiaddr address)
    {
        try
        {
            var transport = transports.All.FirstOrDefault(one => one.CanListenOn(address));
            return await (transport ?? throw new IOException("no transport listens on such an address")).Listen(address, listener);
        }
        catch (IOException e)
        {
            throw new IOException($"the node cannot listen for peers on {address}: {e.Message}", e);
        }
    }

    private PeerDescription Describe() =>
        new($"vivim/{ProgramVersion.Number}", [.. context.Handlers.Keys.Order(StringComparer.Ordinal)], Addresses);

    private List<Libp2pConnection> Open()
    {
        lock (gate) return [.. connections.Keys.Where(connection => connection.IsOpen)];
    }

    private void PushDescription()
    {
        foreach (var connection in Open()) _ = Exchange(connection, Identify.PushProtocolId, identify.Tell);
    }

    private void Admit(Libp2pConnection connection)
    {
        lock (gate)
        {
            if (stopping.IsCancellationRequested)
            {
                connection.Dispose();
                throw new OperationCanceledException(stopping);
            }

            var replaced = Open().FindAll(other =>
                other.Peer == connection.Peer && other.IsRelayed && !connection.IsRelayed);
            connection.IsChosen = replaced.Count > 0 ? replaced.Exists(other => other.IsChosen) : !connection.IsInbound;
            var (ban, limits) = (context.Book.StandingOf(connection.Peer).Ban, context.Limits);
            var refusal = ban is not null ? $"banned: {ban.Reason}" : connection.Peer == Self ? "the node has dialled itself" : null;
            if (refusal is not null) _ = connection.Close(refusal);
            else opened.Post(connection);
            connections.Add(connection, Task.Run(() => Run(connection, isAdmitted: refusal is null), CancellationToken.None));
            if (refusal is not null) return;
            List<Libp2pConnection> rivals = [.. Open().Where(other => other != connection), connection];
            var surplus = PlacesCore.Surplus([.. rivals.Select(PlaceOf)], limits.MaxPerAddress, limits.HighWater, limits.LowWater);
            foreach (var (index, reason) in surplus) _ = rivals[index].Close(reason);
        }

        _ = Exchange(connection, Identify.ProtocolId, identify.Hear);
    }

    private Place PlaceOf(Libp2pConnection connection) =>
        new(
            connection.Peer,
            connection.Origin,
            connection.Age,
            context.Book.IsProtected(connection.Peer),
            connection.IsActive)
        {
            IsOutbound = connection.IsChosen,
        };

    private async Task Run(Libp2pConnection connection, bool isAdmitted)
    {
        await connection.Run(busyStrangers);
        var (reason, counts) = (await connection.Closed, connection.Counts);
        lock (gate)
        {
            connections.Remove(connection);
            bytesOfEnded = (bytesOfEnded.Received + counts.BytesReceived, bytesOfEnded.Sent + counts.BytesSent);
        }

        if (!isAdmitted) return;
        context.Book.NoteError(connection.Peer, reason);
        ended.Post(new Disconnection(connection.Peer, connection.Address, reason));
    }

    /// <summary>Runs one side of identify. A peer need not speak it.</summary>
    private async Task Exchange(Libp2pConnection connection, string protocol, Func<PeerStream, CancellationToken, Task> run)
    {
        try
        {
            await using var stream = await connection.OpenStream(protocol, stopping);
            await run(stream, stopping);
        }
        catch (MalformedException e)
        {
            context.Book.Penalize(connection.Peer, Penalty.Major, $"sent a malformed message on {protocol}: {e.Message}");
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            context.Log.LogDebug("{Protocol} with {Peer} has failed: {Failure}", protocol, connection.Peer, e.Message);
        }
    }

    /// <summary>One timer serves all connections, so an idle connection has none of its own.</summary>
    private void Tick()
    {
        listener.Tick();
        var open = Open();
        busyStrangers = open.Count(connection => connection.IsBusyStranger);
        foreach (var connection in open) connection.Tick(busyStrangers);
    }
}
