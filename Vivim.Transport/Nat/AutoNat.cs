using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using static Vivim.Transport.V1.AutoNatMessage.Types;

namespace Vivim.Transport.Nat;

/// <summary>A peer's answer to the request to dial back.</summary>
/// <param name="Reached">The address at which it has reached this node, or null.</param>
internal sealed record DialBack(Status Status, Multiaddr? Reached, string Detail);

/// <summary>
/// Dials peers back, so that they learn whether they can be reached (libp2p/specs, autonat v1). Thread-safe.
/// </summary>
internal sealed class AutoNat(MultiTransport transport)
{
    public const string ProtocolId = "/libp2p/autonat/1.0.0";

    private const int MaxMessageBytes = 4 << 10;
    private const int MaxAddresses = 4;
    private const int MaxDetailLength = 200;

    /// <summary>Enough for a SYN and two repeats.</summary>
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly TokenBuckets perAddress = new(burst: 6, TimeSpan.FromSeconds(10), transport.Context.Clock);
    private readonly TokenBuckets overall = new(burst: 32, TimeSpan.FromMilliseconds(500), transport.Context.Clock);

    /// <summary>Asks a peer to dial this node.</summary>
    /// <returns>A peer that fails to answer counts as one that refuses.</returns>
    public async Task<DialBack> Ask(IConnection peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation)
    {
        using var deadline = new Deadline(Timeout, transport.Context.Clock, cancellation);
        try
        {
            await using var stream = await peer.OpenStream(ProtocolId, deadline.Token);
            var request = new V1.AutoNatMessage
            {
                Kind = Kind.Dial,
                Dial = new DialRequest { Peer = Protobufs.Describe(transport.Self, addresses) },
            };
            await stream.WriteMessage(request, deadline.Token);
            var answer = (await stream.ReadMessage(V1.AutoNatMessage.Parser, MaxMessageBytes, deadline.Token)).Response
                ?? throw new MalformedException("the answer has no response");
            var detail = PrintableText.Of(answer.StatusText, MaxDetailLength);
            if (answer.Status != Status.Ok) return new DialBack(answer.Status, Reached: null, detail);
            var reached = PeerRecord.KnownAddresses([answer.Addr]).Select(one => one.WithoutPeer())
                .FirstOrDefault(addresses.Contains);
            return new DialBack(
                Status.Ok, reached ?? throw new MalformedException("the answer names another address"), detail);
        }
        catch (Exception e) when (e is IOException or MalformedException
            || (e is OperationCanceledException && deadline.HasPassed))
        {
            return new DialBack(Status.DialRefused, Reached: null, $"no answer: {e.Message}");
        }
    }

    /// <summary>Handles a stream of <see cref="ProtocolId"/>.</summary>
    public async Task Serve(PeerStream stream, CancellationToken cancellation)
    {
        using var deadline = new Deadline(Timeout, transport.Context.Clock, cancellation);
        var request = await stream.ReadMessage(V1.AutoNatMessage.Parser, MaxMessageBytes, deadline.Token);
        var outcome = await Answer((Libp2pConnection)stream.Connection, request.Dial?.Peer, deadline.Token);
        var response = new DialResponse { Status = outcome.Status, StatusText = outcome.Detail };
        if (outcome.Reached is { } address) response.Addr = Protobufs.Encode(address);
        await stream.WriteMessage(new V1.AutoNatMessage { Kind = Kind.DialResponse, Response = response }, deadline.Token);
    }

    /// <summary>Only the IP address that the request has come from is dialled (RFC 3489 §12.1.1).</summary>
    private async Task<DialBack> Answer(Libp2pConnection asker, V1.PeerAddresses? named, CancellationToken cancellation)
    {
        if (named is null || !named.Id.Span.SequenceEqual(asker.Peer.ToBytes()))
        {
            return new DialBack(Status.BadRequest, Reached: null, "a peer may ask only for itself");
        }

        if (asker.RemoteIp is not { } ip) return Refuse("the request has not come over plain TCP");
        var own = PeerRecord.KnownAddresses(named.Addrs).Where(address =>
                HostAddress.Parse(address) is { Network: "tcp", Suffix: "" or "/ws", EndPoint: { } endPoint }
                && endPoint.Address.Equals(ip)
                && AddressPolicy.Allows(asker.Subnet, address))
            .Select(address => address.WithoutPeer()).Distinct().Take(MaxAddresses).ToList();
        if (own.Count == 0) return Refuse($"the node dials back only {ip}, at the ports 80, 443 and from 1024 on");
        if (!perAddress.TryTake(asker.Origin) || !overall.TryTake("")) return Refuse("too many requests");

        var outcomes = await Task.WhenAll(own.Select(address => Dial(asker.Peer, address, cancellation)));
        return Array.Find(outcomes, outcome => outcome.Status == Status.Ok) ?? outcomes[0];

        static DialBack Refuse(string reason) => new(Status.DialRefused, Reached: null, reason);
    }

    private async Task<DialBack> Dial(PeerId peer, Multiaddr address, CancellationToken cancellation)
    {
        using var deadline = new Deadline(DialTimeout, transport.Context.Clock, cancellation);
        try
        {
            await transport.Probe(peer, address, deadline.Token);
            return new DialBack(Status.Ok, address, "");
        }
        catch (Exception e) when (e is IOException || (e is OperationCanceledException && deadline.HasPassed))
        {
            // One text for every cause, so that nobody can scan the ports of a router that it shares with others.
            return new DialBack(Status.DialError, Reached: null, "the peer has not answered there");
        }
    }
}
