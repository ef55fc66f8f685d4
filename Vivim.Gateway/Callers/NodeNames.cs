using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using Vivim.Gateway.Configuration;

namespace Vivim.Gateway.Callers;

/// <summary>
/// The names of a node. The node accepts an operator's token only if the operator called it by one of these names. A token sent to another
/// machine names that machine, so it cannot be replayed here.
/// </summary>
/// <param name="names">Host names in lower case.</param>
internal sealed class NodeNames(IReadOnlySet<string> names)
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(5);

    private volatile OwnAddresses? own;

    /// <summary>The machine's name, the node's name in its cluster, and those of the settings.</summary>
    public static NodeNames Of(NodeSettings settings) =>
        new(settings.Names.Concat(["localhost", Dns.GetHostName().ToLowerInvariant(), settings.Cluster.Address.Host.ToLowerInvariant()])
            .ToHashSet(StringComparer.Ordinal));

    /// <summary>Whether a host name is one of the node's, or an address one of its machine's.</summary>
    public bool Has(string name) => names.Contains(name) || (IPAddress.TryParse(name, out var address) && IsOwn(address));

    private bool IsOwn(IPAddress address)
    {
        if (IPAddress.IsLoopback(address)) return true;
        // Anybody can sign a token, and to list the machine's interfaces takes a millisecond.
        if (own is not { } known || Stopwatch.GetElapsedTime(known.ReadAt) > FreshFor)
        {
            var addresses = NetworkInterface.GetAllNetworkInterfaces().SelectMany(network => network.GetIPProperties().UnicastAddresses);
            own = known = new OwnAddresses([.. addresses.Select(unicast => unicast.Address)], Stopwatch.GetTimestamp());
        }

        return known.Addresses.Contains(address);
    }

    private sealed record OwnAddresses(HashSet<IPAddress> Addresses, long ReadAt);
}
