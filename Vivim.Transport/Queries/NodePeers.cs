using Vivim.Actors.Peers;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Transport.Bridge;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Overlays;
using Vivim.Transport.Scores;
using Vivim.Transport.Selection;
using Vivim.Transport.Workers;

namespace Vivim.Transport.Queries;

/// <summary>One connection, as it was when it was read.</summary>
/// <param name="IsActive">Whether the peer's hello has shown a node of this network.</param>
public sealed record ConnectionView(
    Multiaddr Address, TransportType Transport, bool IsInbound, bool IsActive, TimeSpan Age, ConnectionCounts Counts);

/// <summary>Which transport carries a peer's traffic, and why.</summary>
/// <param name="Summary">The answer, in one sentence.</param>
/// <param name="Routes">The peer's addresses, in the order in which a dial would try them now.</param>
/// <param name="InUse">The addresses of the connections that this node has dialled.</param>
public sealed record TransportChoice(string Summary, IReadOnlyList<RankedRoute> Routes, IReadOnlyList<Multiaddr> InUse);

/// <summary>All that a node knows of a peer.</summary>
/// <param name="WantedAt">The addresses at which the node keeps dialling the peer. Empty if the operator has not named the peer.</param>
/// <param name="Description">What the peer says of itself, or null.</param>
public sealed record PeerView(
    PeerId Peer,
    ConnectionState State,
    IReadOnlyList<Multiaddr> WantedAt,
    IReadOnlyList<ConnectionView> Connections,
    PeerDescription? Description,
    PeerStanding Standing);

/// <summary>Shows and changes this node's peers, for its operator. A node without a transport does not offer it. Thread-safe.</summary>
public sealed class NodePeers
{
    /// <summary>The longest reason of a ban, in characters.</summary>
    public const int MaxReasonLength = 200;

    private static readonly TimeSpan HelloPoll = TimeSpan.FromMilliseconds(20);

    /// <summary>How long <see cref="Connect"/> waits for the outcome of the hello.</summary>
    private static readonly TimeSpan HelloWait = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Overlay overlay;
    private readonly MultiTransport transport;
    private readonly PeerBook book;
    private readonly WantedPeers wanted;
    private readonly BanFolder bans;
    private readonly TimeProvider clock;

    internal NodePeers(Overlay overlay, WantedPeers wanted, BanFolder bans)
    {
        this.overlay = overlay;
        this.wanted = wanted;
        this.bans = bans;
        transport = overlay.Transport;
        book = transport.Context.Book;
        clock = transport.Context.Clock;
    }

    /// <inheritdoc cref="ITransport.Self"/>
    public PeerId Self => transport.Self;

    /// <inheritdoc cref="ITransport.Addresses"/>
    public IReadOnlyList<Multiaddr> Addresses => transport.Addresses;

    /// <summary>The limits in force.</summary>
    public required ConnectionLimits Limits { get; init; }

    /// <summary>The peers that are connected, wanted or banned, in the order of their ids.</summary>
    public IReadOnlyList<PeerView> List()
    {
        var (open, addresses) = (transport.Connections.ToLookup(connection => connection.Peer), wanted.All);
        var banned = book.Peers.Where(peer => book.StandingOf(peer).Ban is not null);
        return
        [
            .. open.Select(one => one.Key).Union(addresses.Keys).Union(banned).OrderBy(peer => peer.Value, StringComparer.Ordinal)
                .Select(peer => ViewOf(peer, [.. open[peer]], addresses)),
        ];
    }

    /// <summary>Any peer. One that the node has never met is disconnected, with the score 0.</summary>
    public PeerView Show(PeerId peer) => ViewOf(peer, [.. transport.Connections.Where(one => one.Peer == peer)], wanted.All);

    /// <summary>Explains the choice of a transport for any peer.</summary>
    public TransportChoice Explain(PeerId peer)
    {
        var dialled = transport.Connections.Where(connection => connection.Peer == peer && !connection.IsInbound);
        return new TransportChoice(
            transport.ExplainChoice(peer), transport.RankRoutes(peer), [.. dialled.Select(connection => connection.Address)]);
    }

    /// <summary>
    /// Dials a peer now, whatever the limits and pauses are, and lifts its ban.
    /// After a success, the node keeps that connection until it stops.
    /// A peer without any address is looked up instead, and is not redialled.
    /// </summary>
    /// <exception cref="DialException">No address has led to the peer, or the hello has ended the connection.</exception>
    public async Task<PeerView> Connect(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation)
    {
        if (book.StandingOf(peer).Ban is not null) Unban(peer);
        if (peer != Self) book.Protect(peer);
        var known = wanted.All.GetValueOrDefault(peer) ?? [];
        overlay.Gate.SetExcluded(peer, isExcluded: false);
        var connection = addresses.Count + known.Count == 0
            ? await overlay.Finder.Find(peer, cancellation)
            : await transport.Connect(peer, addresses.Count > 0 ? addresses : known, cancellation);
        await AwaitHello(connection, cancellation);
        if (addresses.Count > 0) wanted.Want(peer, [.. addresses.Union(known)]);
        return Show(peer);
    }

    /// <summary>Closes a peer's connections, and stops dialling it until the node restarts. The peer may dial again.</summary>
    public Task Disconnect(PeerId peer)
    {
        // The supervision log takes only the events of protected peers, and must not miss this one.
        if (book.IsProtected(peer)) book.Protect(peer);
        wanted.Forget(peer);
        overlay.Gate.SetExcluded(peer, isExcluded: true);
        return transport.Disconnect(peer, "disconnected by the operator");
    }

    /// <summary>Closes a peer's connections, and refuses new ones until <see cref="Unban"/>, also after a restart.</summary>
    /// <param name="reason">The peer is told this.</param>
    /// <exception cref="IOException">The ban cannot be stored.</exception>
    public void Ban(PeerId peer, string reason)
    {
        reason = PrintableText.Of(reason, MaxReasonLength);
        lock (gate)
        {
            bans.Add(peer, reason);
            book.Ban(peer, reason);
        }
    }

    /// <summary>Lifts any ban, and clears the peer's score.</summary>
    /// <exception cref="IOException">The stored ban cannot be removed.</exception>
    public void Unban(PeerId peer)
    {
        lock (gate)
        {
            bans.Remove(peer);
            book.Unban(peer);
        }
    }

    /// <summary>Has a wanted peer dialled now. Unlike <see cref="Connect"/>, it neither waits nor lifts a ban.</summary>
    /// <returns>False if the peer is not wanted.</returns>
    public bool Redial(PeerId peer) => wanted.DialNow(peer);

    /// <summary>Lifts a ban that the peer's score has caused, and clears the score. An operator's ban stays.</summary>
    /// <returns>False if the peer has no such ban.</returns>
    public bool LiftTemporaryBan(PeerId peer)
    {
        lock (gate)
        {
            if (book.StandingOf(peer).Ban?.Until is null) return false;
            book.Unban(peer);
            return true;
        }
    }

    /// <summary>Bans a peer as if it had lost its whole score.</summary>
    /// <returns>False if the peer is banned already.</returns>
    public bool BanTemporarily(PeerId peer, string reason)
    {
        if (book.StandingOf(peer).Ban is not null) return false;
        book.Penalize(peer, Penalty.Fatal, reason);
        return true;
    }

    /// <summary>A node of another chain, or one that has banned this node, completes the handshake and hangs up only then.</summary>
    private async Task AwaitHello(IConnection connection, CancellationToken cancellation)
    {
        var (begun, hello) = (clock.GetTimestamp(), BridgeContext.ProtocolOf("hello"));
        while (!connection.IsActive && !connection.Closed.IsCompleted && clock.GetElapsedTime(begun) < HelloWait)
        {
            // A plain libp2p node never says hello.
            if (connection.Description?.Protocols.Contains(hello, StringComparer.Ordinal) == false) return;
            await Task.Delay(HelloPoll, clock, cancellation);
        }

        if (transport.StateOf(connection.Peer) == ConnectionState.Connected) return;
        var reason = await connection.Closed.WaitAsync(cancellation);
        throw new DialException(connection.Peer, [new DialFailure(connection.Address, DialCause.Handshake, reason)]);
    }

    private PeerView ViewOf(PeerId peer, List<IConnection> open, IReadOnlyDictionary<PeerId, IReadOnlyList<Multiaddr>> addresses) => new(
        peer,
        open.Count > 0 ? ConnectionState.Connected : transport.StateOf(peer),
        addresses.GetValueOrDefault(peer) ?? [],
        [.. open.Select(one => new ConnectionView(one.Address, one.Transport, one.IsInbound, one.IsActive, one.Age, one.Counts))],
        open.LastOrDefault()?.Description,
        book.StandingOf(peer));
}
