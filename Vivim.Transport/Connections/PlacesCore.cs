using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Connections;

/// <summary>What counts when connections compete for places.</summary>
/// <param name="Origin">See <see cref="PlacesCore.OriginOf"/>.</param>
internal sealed record Place(PeerId Peer, string Origin, TimeSpan Age, bool IsProtected, bool IsActive)
{
    /// <summary>
    /// Whether this node has dialled. Such a connection outlasts inbound ones, which anybody can make in any number.
    /// </summary>
    public bool IsOutbound { get; init; }
}

/// <summary>
/// Decides which connections must go. A newcomer always gets in, because it may be a validator's peer that has yet to prove that.
/// Passive strangers go first, then inbound ones, then those of the most crowded address, then the oldest.
/// A deterministic core.
/// </summary>
internal static class PlacesCore
{
    /// <summary>A newcomer has this long to become active.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>An IPv4 address, or the /48 network of an IPv6 address, because one subscriber may own that many.</summary>
    public static string OriginOf(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        if (address.AddressFamily == AddressFamily.InterNetwork) return $"{address}";
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(6).Clear();
        return $"{new IPAddress(bytes)}/48";
    }

    /// <summary>The places to give up now that the last one has come, by their index, each with its reason.</summary>
    public static Dictionary<int, string> Surplus(IReadOnlyList<Place> places, int maxPerAddress, int highWater, int lowWater)
    {
        var (surplus, newcomer) = (new Dictionary<int, string>(), places[^1]);
        foreach (var index in Staying(place => place.Peer == newcomer.Peer).SkipLast(ConnectionLimits.MaxPerPeer))
            surplus[index] = "a newer connection replaces this one";
        Trim(
            Staying(place => !place.IsProtected && place.Origin == newcomer.Origin),
            maxPerAddress,
            maxPerAddress,
            $"one address may have {maxPerAddress} connections (peers.max-per-address)");
        Trim(Staying(place => !place.IsProtected), highWater, lowWater, $"strangers may have {highWater} connections (peers.high-water)");
        return surplus;

        List<int> Staying(Func<Place, bool> which) =>
            [.. Enumerable.Range(0, places.Count).Where(index => which(places[index]) && !surplus.ContainsKey(index))];

        void Trim(List<int> rivals, int above, int keep, string reason)
        {
            if (rivals.Count <= above) return;
            // The n-th newest connection of an address goes before the first n - 1 of every other address.
            var leaving = rivals.GroupBy(index => places[index].Origin).SelectMany(crowd => crowd.Reverse().Index())
                .OrderBy(one => places[one.Item].IsActive || places[one.Item].Age < Grace)
                .ThenBy(one => places[one.Item].IsOutbound)
                .ThenByDescending(one => one.Index).ThenBy(one => one.Item);
            foreach (var (_, index) in leaving.Take(rivals.Count - keep)) surplus[index] = reason;
        }
    }
}
