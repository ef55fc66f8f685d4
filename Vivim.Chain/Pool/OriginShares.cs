using System.Net;
using System.Net.Sockets;

namespace Vivim.Chain.Pool;

/// <summary>
/// Shares a scarce resource among network addresses. An address may take another unit while more units are free than it holds. A lone
/// address therefore gets half, which leaves room for other addresses. An IPv6 address counts as its /48 network, because one subscriber
/// may own that many addresses. The addresses in 127.0.0.0/8 other than 127.0.0.1 count as one, because any local program can call from all
/// of them. A deterministic core.
/// </summary>
internal sealed class OriginShares
{
    /// <summary>Addresses that are counted; whoever comes after so many is not. Each of them has something here.</summary>
    private const int MaxOrigins = 10_000;

    private const int LineBits = 48;

    private static readonly IPNetwork Loopback = IPNetwork.Parse("127.0.0.0/8");

    private readonly Dictionary<string, int> held = [];

    /// <summary>Whether an address has had its share.</summary>
    /// <param name="origin">An IPv4 address or an IPv6 network of 64 bits; any other text is an address of its own.</param>
    /// <param name="free">What nobody has.</param>
    /// <param name="taken">What it would take over from other addresses beside the one more.</param>
    public bool HasHadItsShare(string origin, long free, long taken = 0) => held.GetValueOrDefault(CountedAs(origin)) + taken >= free;

    /// <summary>An address has more.</summary>
    public void Add(string origin, int amount = 1)
    {
        var counted = CountedAs(origin);
        if (held.Count < MaxOrigins || held.ContainsKey(counted)) held[counted] = held.GetValueOrDefault(counted) + amount;
    }

    /// <summary>An address gives some back.</summary>
    public void GiveBack(string origin, int amount = 1)
    {
        var counted = CountedAs(origin);
        if (!held.TryGetValue(counted, out var count)) return;
        if (count <= amount) held.Remove(counted);
        else held[counted] = count - amount;
    }

    /// <summary>Nobody has anything.</summary>
    public void Clear() => held.Clear();

    /// <summary>The name under which an address has its share.</summary>
    public static string CountedAs(string origin)
    {
        if (IPAddress.TryParse(origin, out var address) && Loopback.Contains(address) && !address.Equals(IPAddress.Loopback))
            return $"{Loopback}";
        if (!IPNetwork.TryParse(origin, out var network) || network.PrefixLength <= LineBits) return origin;
        if (network.BaseAddress.AddressFamily != AddressFamily.InterNetworkV6) return origin;
        var bytes = network.BaseAddress.GetAddressBytes();
        bytes.AsSpan(LineBits / 8).Clear();
        return $"{new IPAddress(bytes)}/{LineBits}";
    }
}
