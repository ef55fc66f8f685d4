using System.Net;
using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Nat;

/// <summary>
/// Finds out whether other nodes can dial this one, and announces the address at which they can. Thread-safe.
/// </summary>
internal sealed class NatMonitor(MultiTransport transport, AutoNat autoNat)
{
    private const int MaxAsked = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(15);

    /// <summary>The pause after a check without a verdict, and the least between two checks.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(20);

    private readonly TimeProvider clock = transport.Context.Clock;
    private volatile NatVerdict verdict = NatVerdict.Unknown("no peer has dialled back yet");
    private DateTimeOffset? checkedAt;
    private string checkedWith = "";

    public NatVerdict Verdict => verdict;

    /// <summary>How peers see the <see cref="PunchPort"/>, the most frequent view first.</summary>
    public List<Multiaddr> Mappings =>
    [
        .. ListObservers().Where(connection => connection.IsFromPunchPort)
            .Select(connection => connection.Description?.Observed?.WithoutPeer()).OfType<Multiaddr>()
            .CountBy(address => address).OrderByDescending(address => address.Value).Select(address => address.Key),
    ];

    public Loop Loop => Loop.Every(TimeSpan.FromSeconds(1), "reachability", CheckIfDue);

    /// <summary>Asks a few peers now. If none dials back, an earlier verdict stands.</summary>
    public async Task<NatVerdict> Check(CancellationToken cancellation)
    {
        var asked = ListAsked();
        if (asked.Count == 0) return verdict;
        var answers = await Task.WhenAll(asked.Select(peer => autoNat.Ask(peer, ListCandidates(peer), cancellation)));
        var found = ReachabilityCore.Decide(answers, ListCandidates(asked[0])[0]);
        if (found.Reachability == Reachability.Unknown && verdict.Reachability != Reachability.Unknown) return verdict;
        if (found.Reachability != verdict.Reachability) transport.Context.Log.LogInformation("{Finding}", found.Detail);
        verdict = found;
        transport.SetConfirmedAddresses(found.Addresses);
        return found;
    }

    private static IPAddress? GetObservedIp(Libp2pConnection connection) =>
        connection.Description?.Observed is { } observed
        && HostAddress.Parse(observed) is { Network: "tcp", Suffix: "" } parsed
            ? parsed.EndPoint?.Address
            : null;

    /// <summary>A new peer to ask, or a new address of the router, makes a check due early.</summary>
    private async Task CheckIfDue(CancellationToken cancellation)
    {
        var asked = string.Join(' ', ListAsked().Select(peer => $"{GetObservedIp(peer)}").Order(StringComparer.Ordinal));
        var pause = asked != checkedWith || verdict.Reachability == Reachability.Unknown ? RetryPause : Interval;
        if (asked.Length == 0 || clock.GetUtcNow() - checkedAt < pause) return;
        checkedAt = clock.GetUtcNow();
        checkedWith = "";
        await Check(cancellation);
        checkedWith = asked;
    }

    /// <summary>
    /// Dialled peers only, because anybody can connect and lie. Those furthest away see the outermost router.
    /// </summary>
    private List<Libp2pConnection> ListObservers() => transport.ListOpen()
        .Where(connection => connection is { IsChosen: true, IsInbound: false, IsPunched: false, RemoteIp: not null })
        .Where(connection => GetObservedIp(connection) is not null)
        .GroupBy(connection => connection.Subnet.Scope).MaxBy(scope => scope.Key)?.ToList() ?? [];

    /// <summary>
    /// Only nodes of this network. js-libp2p takes the asking connection for its dial, and then closes it.
    /// </summary>
    private List<Libp2pConnection> ListAsked() =>
    [
        .. ListObservers().Where(peer => peer.IsActive && peer.Speaks(AutoNat.ProtocolId) && ListCandidates(peer).Count > 0)
            .DistinctBy(peer => peer.Subnet.IsShared ? peer.Peer.Value : peer.Subnet.Name).Take(MaxAsked),
    ];

    /// <summary>
    /// The listeners' ports at the IP address that a peer sees, as a router with port forwarding would have them.
    /// </summary>
    private List<Multiaddr> ListCandidates(Libp2pConnection peer)
    {
        if (GetObservedIp(peer) is not { } ip) return [];
        var listeners = transport.BoundAddresses.Where(peer.Subnet.Scope == AddressScope.Loopback ? _ => true : IsExposed);
        return
        [
            .. listeners.Select(HostAddress.Parse).OfType<HostAddress>()
                .Where(one => one is { Network: "tcp", Suffix: "" or "/ws" })
                .Select(one => one.At(ip, one.Port)).Distinct(),
        ];

        static bool IsExposed(Multiaddr listener) => Subnet.Of(listener).Scope != AddressScope.Loopback;
    }
}
