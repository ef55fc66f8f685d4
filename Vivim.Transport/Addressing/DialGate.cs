using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Transport.Addressing;

/// <summary>
/// Every dial of an address that another peer has told passes here, so that nobody can aim the node at third parties.
/// Each dialled host costs its own budget and that of the source a token, which only a proven peer earns back.
/// Thread-safe.
/// </summary>
internal sealed class DialGate(MultiTransport transport, TimeProvider clock)
{
    private readonly TokenBuckets hosts = new(burst: 8, TimeSpan.FromSeconds(10), clock);
    private readonly TokenBuckets sources = new(burst: 64, TimeSpan.FromSeconds(2), clock);
    private readonly ConcurrentDictionary<PeerId, bool> excluded = new();

    /// <summary>Keeps the node from dialling a peer of its own accord, or allows that again.</summary>
    public void SetExcluded(PeerId peer, bool isExcluded)
    {
        if (isExcluded) excluded[peer] = true;
        else excluded.TryRemove(peer, out _);
    }

    public bool IsExcluded(PeerId peer) => excluded.ContainsKey(peer);

    /// <summary>Returns an open connection to the hint's peer, or dials it.</summary>
    /// <exception cref="DialException">No address may be dialled, or none has led to the peer.</exception>
    public async Task<Libp2pConnection> Connect(PeerHint hint, CancellationToken cancellation) =>
        transport.FindConnection(hint.Peer)
        ?? await Pass(hint, addresses => transport.Dial(hint.Peer, addresses, cancellation), cancellation);

    /// <summary>Runs a dial with those of a hint's addresses that the policy and the budgets allow.</summary>
    /// <exception cref="DialException">No address may be dialled, or none has led to the peer.</exception>
    public async Task<Libp2pConnection> Pass(
        PeerHint hint, Func<List<Multiaddr>, Task<Libp2pConnection>> dial, CancellationToken cancellation)
    {
        if (IsExcluded(hint.Peer)) throw Refuse(hint, "the operator has disconnected this peer");
        if (hint.Source == Subnet.Own) return await dial([.. hint.Addresses]);

        var selected = AddressPolicy.Select(hint.Source, hint.Addresses.Where(transport.CanDial));
        if (selected.Count == 0) throw Refuse(hint, "the node dials no such address on another peer's word");
        var paid = await Pay(selected, hint.Source, cancellation);
        if (paid.Count == 0) throw Refuse(hint, "too many dials on other peers' word have failed lately");

        var connection = await dial(paid);
        if (paid.Contains(connection.Address))
        {
            hosts.Refund(GetHost(connection.Address));
            sources.Refund(hint.Source.Name);
        }

        return connection;
    }

    private static DialException Refuse(PeerHint hint, string reason) => new(
        hint.Peer, [.. hint.Addresses.Take(1).Select(address => new DialFailure(address, DialCause.Forbidden, reason))]);

    /// <summary>Nodes on one machine differ only in their ports.</summary>
    private static string GetHost(Multiaddr address)
    {
        if (HostAddress.Parse(address) is not { } parsed) return address.Parts[0].Value;
        if (parsed.EndPoint is not { } endPoint) return parsed.Host.ToLowerInvariant();
        return IPAddress.IsLoopback(endPoint.Address) ? parsed.Authority : PlacesCore.OriginOf(endPoint.Address);
    }

    private async Task<List<Multiaddr>> Pay(List<Multiaddr> addresses, Subnet source, CancellationToken cancellation)
    {
        var paid = new List<Multiaddr>();
        foreach (var sameHost in addresses.GroupBy(GetHost))
        {
            // Before the name is resolved, because a query is traffic too.
            if (!sources.TryTake(source.Name)) break;
            var resolved = await Task.WhenAll(sameHost.Select(address => Resolve(address, source, cancellation)));
            paid.AddRange(resolved.OfType<Multiaddr>().GroupBy(GetHost).Where(one => hosts.TryTake(one.Key)).SelectMany(one => one));
        }

        return paid;
    }

    /// <summary>Puts a name's IP address in its place, so that the name cannot change between the check and the dial.</summary>
    /// <returns>Null if the name leads nowhere, or to a host that its source may not name.</returns>
    private async Task<Multiaddr?> Resolve(Multiaddr address, Subnet source, CancellationToken cancellation)
    {
        // Tor resolves a name itself, and refuses private hosts.
        if (HostAddress.Parse(address) is not { EndPoint: null } named || transport.Privacy == Privacy.TorOnly) return address;
        try
        {
            var ips = await Tcp.Resolve(named, cancellation);
            var resolved = ips.OrderBy(ip => ip.AddressFamily).Select(ip => named.At(ip, named.Port)).ToList();
            if (!resolved.TrueForAll(source.CanReach)) return null;
            // TLS needs the name, and its certificate binds the host.
            return address.Parts.Any(part => part.Protocol is "tls" or "wss" or "quic-v1") ? address : resolved[0];
        }
        catch (Exception e) when (e is SocketException or ArgumentException or FormatException)
        {
            return null;
        }
    }
}
