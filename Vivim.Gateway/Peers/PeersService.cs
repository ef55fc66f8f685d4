using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Peers;

/// <summary>vivim.v1.Peers, for operators. Its .proto file describes each call.</summary>
internal sealed class PeersService(Offers offers, ILogger<PeersService> log) : V1.Peers.PeersBase
{
    private const int LargestPage = 1_000;

    /// <summary>An error's message is short, and must name each address with its cause.</summary>
    private const int MaxAddresses = 8;

    private NodePeers Peers => offers.Find<TransportOff>() is { } off
        ? throw ErrorReason.TransportOff.Because($"this node has no transport, and so no peers: {off.Remedy}")
        : offers.Require<NodePeers>();

    public override Task<V1.ListPeersResponse> ListPeers(V1.ListPeersRequest request, ServerCallContext context)
    {
        var (peers, size) = (Peers, RequestValues.PageSize(request.PageSize, LargestPage));
        if (request.PageToken.Length > 0 && !PeerId.TryParse(request.PageToken, out _))
            throw ErrorReason.InvalidArgument.Because("page_token is not one that this call has given");
        var rest = peers.List().Where(view => string.CompareOrdinal(view.Peer.Value, request.PageToken) > 0).ToList();
        return Task.FromResult(new V1.ListPeersResponse
        {
            Peers = { rest.Take(size).Select(PeerMessageForms.Summary) },
            NextPageToken = rest.Count > size ? rest[size - 1].Peer.Value : "",
            OwnPeerId = peers.Self.Value,
            OwnAddresses = { peers.Addresses.Select(address => address.WithPeer(peers.Self).ToString()) },
            Limits = PeerMessageForms.Of(peers.Limits),
        });
    }

    public override Task<V1.ShowPeerResponse> ShowPeer(V1.ShowPeerRequest request, ServerCallContext context) =>
        Task.FromResult(new V1.ShowPeerResponse { Peer = PeerMessageForms.Of(Peers.Show(ReadPeer(request.PeerId))) });

    public override async Task<V1.ConnectPeerResponse> ConnectPeer(V1.ConnectPeerRequest request, ServerCallContext context)
    {
        var (peers, peer) = (Peers, ReadPeer(request.PeerId));
        if (request.Addresses.Count > MaxAddresses) throw ErrorReason.InvalidArgument.Because($"give at most {MaxAddresses} addresses");
        var addresses = request.Addresses.Select(text => ReadAddress(text, peer)).ToList();
        log.LogInformation("{Operator} connects the peer {Peer}", context.Caller().Name, peer);
        try
        {
            var connected = await peers.Connect(peer, addresses, context.CancellationToken);
            return new V1.ConnectPeerResponse { Peer = PeerMessageForms.Of(connected) };
        }
        catch (DialException e)
        {
            throw ErrorReason.PeerUnreachable.Because(
                e.Failures.Count > 0 ? e.Message : $"{e.Message}; give one, because a lookup has found none");
        }
    }

    public override async Task<V1.DisconnectPeerResponse> DisconnectPeer(V1.DisconnectPeerRequest request, ServerCallContext context)
    {
        var (peers, peer) = (Peers, ReadPeer(request.PeerId));
        var open = peers.Show(peer).Connections.Count;
        log.LogInformation("{Operator} disconnects the peer {Peer}", context.Caller().Name, peer);
        await peers.Disconnect(peer);
        return new V1.DisconnectPeerResponse { Closed = (uint)open };
    }

    public override Task<V1.BanPeerResponse> BanPeer(V1.BanPeerRequest request, ServerCallContext context)
    {
        var (peers, peer) = (Peers, ReadPeer(request.PeerId));
        if (peer == peers.Self) throw ErrorReason.InvalidArgument.Because("that is this node's own peer id");
        if (request.Reason.Length > NodePeers.MaxReasonLength)
            throw ErrorReason.InvalidArgument.Because($"a reason has at most {NodePeers.MaxReasonLength} characters");
        peers.Ban(peer, string.IsNullOrWhiteSpace(request.Reason) ? "the operator gave no reason" : request.Reason);
        log.LogInformation("{Operator} has banned the peer {Peer}", context.Caller().Name, peer);
        return Task.FromResult(new V1.BanPeerResponse { Peer = PeerMessageForms.Of(peers.Show(peer)) });
    }

    public override Task<V1.UnbanPeerResponse> UnbanPeer(V1.UnbanPeerRequest request, ServerCallContext context)
    {
        var (peers, peer) = (Peers, ReadPeer(request.PeerId));
        var wasBanned = peers.Show(peer).Standing.Ban is not null;
        peers.Unban(peer);
        log.LogInformation("{Operator} has unbanned the peer {Peer}", context.Caller().Name, peer);
        return Task.FromResult(new V1.UnbanPeerResponse { WasBanned = wasBanned });
    }

    public override Task<V1.ExplainPeerResponse> ExplainPeer(V1.ExplainPeerRequest request, ServerCallContext context) =>
        Task.FromResult(TransportMapper.Map(Peers.Explain(ReadPeer(request.PeerId))));

    public override async Task<V1.CheckTransportsResponse> CheckTransports(
        V1.CheckTransportsRequest request, ServerCallContext context)
    {
        var doctor = offers.Require<TransportDoctor>();
        var network = doctor.CheckNetwork(context.CancellationToken);
        var checks = await doctor.Check(context.CancellationToken);
        return new V1.CheckTransportsResponse
        {
            Transports = { checks.Select(TransportMapper.Map) },
            Network = await network is { } report ? TransportMapper.Map(report) : null,
        };
    }

    private static PeerId ReadPeer(string text) =>
        PeerId.TryParse(text, out var peer) ? peer : throw ErrorReason.InvalidArgument.Because("a peer id is 12D3…, Qm… or bafz…");

    private static Multiaddr ReadAddress(string text, PeerId peer)
    {
        try
        {
            var address = Multiaddr.Parse(text);
            if (address.Peer is not { } named) return address;
            if (named != peer) throw ErrorReason.InvalidArgument.Because($"{address} names another peer than {peer}");
            return address.Parts.Count > 1 ? address.WithoutPeer() : throw ErrorReason.InvalidArgument.Because($"{address} names no host");
        }
        catch (FormatException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }
}
