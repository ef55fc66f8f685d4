using Vivim.Protocol.Peers;
using static Vivim.Transport.V1.AutoNatMessage.Types;

namespace Vivim.Transport.Nat;

/// <summary>Whether other nodes can dial this one.</summary>
public enum Reachability
{
    /// <summary>No peer has said yet, or the node does not ask.</summary>
    Unknown = 1,

    /// <summary>Peers have reached the node at the address from which they see it.</summary>
    Public,

    /// <summary>They have not, so the node is behind a NAT or a firewall.</summary>
    Private,
}

/// <summary>The outcome of one check of reachability.</summary>
/// <param name="Addresses">Where peers have reached the node.</param>
/// <param name="Detail">The finding, for the operator.</param>
internal sealed record NatVerdict(Reachability Reachability, IReadOnlyList<Multiaddr> Addresses, string Detail)
{
    public static NatVerdict Unknown(string why) => new(Reachability.Unknown, [], why);
}

/// <summary>Draws conclusions from what peers say of this node's address. Pure functions.</summary>
internal static class ReachabilityCore
{
    /// <summary>
    /// An address counts only if most of the peers that have tried confirm it. A tie counts as private, which is safe.
    /// </summary>
    /// <param name="tried">An address that the peers were asked to dial, to name in the finding.</param>
    public static NatVerdict Decide(IReadOnlyList<DialBack> answers, Multiaddr tried)
    {
        var attempts = answers.Count(answer => answer.Status is Status.Ok or Status.DialError);
        if (attempts == 0)
        {
            return NatVerdict.Unknown(
                $"no peer would dial back: {string.Join("; ", answers.Select(one => one.Detail))}");
        }
        var confirmed = answers.Select(answer => answer.Reached).OfType<Multiaddr>().CountBy(address => address)
            .Where(address => 2 * address.Value > attempts).ToList();
        if (confirmed is [var (address, count)])
        {
            return new NatVerdict(
                Reachability.Public, [address], $"{count} of {attempts} peers have reached this node at {address}");
        }

        var failures = answers.Count(answer => answer.Status == Status.DialError);
        return new NatVerdict(
            Reachability.Private,
            [],
            $"{failures} of {attempts} peers could not dial {tried}; forward that port in the router, or rely on relays");
    }

    /// <summary>
    /// Whether a router gives each destination another port, so that nobody can foresee the port of a punch.
    /// </summary>
    /// <param name="observed">How peers see the one port from which this node has dialled them.</param>
    public static bool IsSymmetric(IEnumerable<Multiaddr> observed) =>
        observed.Distinct().CountBy(address => address.Parts[0].Value).Any(host => host.Value > 1);
}
