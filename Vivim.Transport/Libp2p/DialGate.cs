using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Libp2p;

/// <summary>
/// Every dial of an address that another peer has told passes here, so that nobody can aim the node at third parties.
/// Each dialled host costs its own budget and that of the source a token, which only a proven peer earns back.
/// Thread-safe.
/// </summary>
internal sealed class DialGate(MultiTransport transport, TimeProvider clock)
{
    private const int MaxResolvedPerFamily = 2;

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

        var selected = AddressPolicy.Select(hint, transport.CanDial);
        // Resolving a name would reveal the node before Tor has been tried.
        if (transport.Privacy == Privacy.PreferTor && selected.Exists(AddressPolicy.IsOnion)) selected.RemoveAll(IsNamed);
        if (selected.Count == 0) throw Refuse(hint, "the node dials no such address on another peer's word");
        var targets = await Pay(hint, selected, cancellation);
        if (targets.Count == 0)
        {
            throw Refuse(hint, "the address does not resolve, or too many such dials have failed lately");
        }

        var connection = await dial([.. targets.Select(target => target.Address)]);
        if (targets.Find(target => target.Address == connection.Address) is { } winner)
        {
            hosts.Refund(winner.Host);
            sources.Refund(hint.Source.Name);
        }

        return connection;
    }

    private static DialException Refuse(PeerHint hint, string reason) => new(
        hint.Peer, [.. hint.Addresses.Take(1).Select(address => new DialFailure(address, DialCause.Forbidden, reason))]);

    private static bool IsNamed(Multiaddr address) => HostAddress.Parse(address) is { EndPoint: null };

    /// <summary>Nodes on one machine differ only in their ports.</summary>
    private static string GetHost(Multiaddr address)
    {
        if (HostAddress.Parse(address) is not { } parsed) return address.Parts[0].Value;
        if (parsed.EndPoint is not { } endPoint) return parsed.Host.ToLowerInvariant();
        return IPAddress.IsLoopback(endPoint.Address) ? parsed.Authority : PlacesCore.OriginOf(endPoint.Address);
    }

    private async Task<List<Target>> Pay(PeerHint hint, List<Multiaddr> addresses, CancellationToken cancellation)
    {
        var paid = new List<Target>();
        foreach (var sameHost in addresses.GroupBy(GetHost))
        {
            // Before the name is resolved, because a query is traffic too.
            if (!sources.TryTake(hint.Source.Name)) break;
            var targets = await Task.WhenAll(sameHost.Select(address => Resolve(hint, address, cancellation)));
            var affordable = targets.SelectMany(resolved => resolved)
                .GroupBy(target => target.Host)
                .Where(host => hosts.TryTake(host.Key));
            paid.AddRange(affordable.SelectMany(host => host));
        }

        return paid;
    }

    /// <summary>
    /// Puts a name's first IP addresses in its place, so that the name cannot change between the check and the dial.
    /// </summary>
    /// <returns>Nothing if the name leads nowhere, or to a host that its source may not name.</returns>
    private async Task<List<Target>> Resolve(PeerHint hint, Multiaddr address, CancellationToken cancellation)
    {
        // A connected relay is no third party, and its dead peers must not use up the budget of its live ones.
        if (CircuitAddress.Parse(address) is { Relay: var relay } && transport.FindConnection(relay) is { IsRelayed: false })
        {
            return [new Target(address, $"{relay}/{hint.Peer}")];
        }

        // Tor resolves a name itself, and refuses private hosts.
        if (HostAddress.Parse(address) is not { EndPoint: null } named || transport.Privacy == Privacy.TorOnly)
        {
            return [new Target(address, GetHost(address))];
        }

        try
        {
            var ips = await Tcp.Resolve(named, cancellation);
            var resolved = ips.OrderBy(ip => ip.AddressFamily).Select(ip => named.At(ip, named.Port)).ToList();
            if (!resolved.TrueForAll(hint.Source.CanReach)) return [];
            var needsName = address.Parts.Any(part => part.Protocol is "tls" or "wss" or "quic-v1");
            if (needsName) return [new Target(address, GetHost(resolved[0]))];
            var raced = resolved.GroupBy(one => one.Parts[0].Protocol).SelectMany(family => family.Take(MaxResolvedPerFamily));
            return [.. raced.Select(one => new Target(one, GetHost(one)))];
        }
        catch (Exception e) when (e is SocketException or ArgumentException or FormatException)
        {
            return [];
        }
    }

    /// <param name="Host">Whose budget pays for the dial.</param>
    private sealed record Target(Multiaddr Address, string Host);
}
