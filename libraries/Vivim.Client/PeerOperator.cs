using Vivim.Protocol.Peers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Administers one node's connections to other operators, using an operator's key. Peers and bans belong to that node, and not to its
/// cluster. A node without a transport refuses every call with TRANSPORT_OFF. <see cref="ClusterOperator"/> describes the tokens and
/// their errors. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class PeerOperator
{
    /// <summary>A dial through Tor may take a minute before the node falls back to another address.</summary>
    private static readonly TimeSpan TorDialTime = TimeSpan.FromSeconds(70);

    private readonly TokenCalls calls;
    private readonly V1.Peers.PeersClient peers;

    internal PeerOperator(TokenCalls calls, V1.Peers.PeersClient peers)
    {
        this.calls = calls;
        this.peers = peers;
    }

    /// <summary>Lists one page of the peers that are connected, wanted or banned, with the node's own addresses and limits.</summary>
    /// <param name="pageSize">At most 1,000, or 0 for the node's default.</param>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    public Task<V1.ListPeersResponse> ListAsync(uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.ListPeersAsync(new() { PageSize = pageSize, PageToken = pageToken }, o), cancellationToken);

    /// <summary>Returns all that the node knows of a peer. A peer that it has never met is disconnected, with the score 0.</summary>
    public Task<V1.ShowPeerResponse> ShowAsync(PeerId peer, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.ShowPeerAsync(new() { PeerId = peer.Value }, o), cancellationToken);

    /// <summary>Lifts a peer's ban and dials it now. After a success, the node redials it until the node stops.</summary>
    /// <param name="addresses">At most 8. Empty means those at which the peer is already wanted, or else a lookup.</param>
    /// <exception cref="VivimException">PEER_UNREACHABLE: the message names each address with its own cause.</exception>
    public Task<V1.ConnectPeerResponse> ConnectAsync(
        PeerId peer, IEnumerable<Multiaddr> addresses, CancellationToken cancellationToken = default)
    {
        var request = new V1.ConnectPeerRequest { PeerId = peer.Value, Addresses = { addresses.Select(address => address.ToString()) } };
        return calls.CallAsync(
            o => peers.ConnectPeerAsync(request, o.Deadline is { } usual ? o.WithDeadline(usual + TorDialTime) : o), cancellationToken);
    }

    /// <summary>Closes a peer's connections, and stops dialling it until the node restarts. The peer may still dial the node.</summary>
    public Task<V1.DisconnectPeerResponse> DisconnectAsync(PeerId peer, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.DisconnectPeerAsync(new() { PeerId = peer.Value }, o), cancellationToken);

    /// <summary>Closes a peer's connections, and refuses new ones until an operator lifts the ban, also after a restart.</summary>
    /// <param name="reason">At most 200 characters. The node tells the peer this text.</param>
    public Task<V1.BanPeerResponse> BanAsync(PeerId peer, string reason = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.BanPeerAsync(new() { PeerId = peer.Value, Reason = reason }, o), cancellationToken);

    /// <summary>Lifts any ban of a peer, and sets its score to 0.</summary>
    public Task<V1.UnbanPeerResponse> UnbanAsync(PeerId peer, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.UnbanPeerAsync(new() { PeerId = peer.Value }, o), cancellationToken);

    /// <summary>Says which transport carries a peer's traffic and why, and how the node ranks the peer's addresses.</summary>
    public Task<V1.ExplainPeerResponse> ExplainAsync(PeerId peer, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.ExplainPeerAsync(new() { PeerId = peer.Value }, o), cancellationToken);

    /// <summary>Has the node test each transport, which takes up to 25 s. A node without a transport answers too.</summary>
    public Task<V1.CheckTransportsResponse> CheckTransportsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => peers.CheckTransportsAsync(new(), o), cancellationToken);
}
