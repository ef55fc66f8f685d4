using System.Net;
using System.Net.Sockets;

namespace Vivim.Actors.Remoting;

/// <summary>
/// Limits the connections that have not presented a certificate yet, per network and in total.
/// A new connection always gets a slot, so callers without a certificate cannot lock members out.
/// If no slot is free, the oldest connection of the network with the most slots is closed. Thread-safe.
/// </summary>
/// <param name="perNetwork">The slots per network, and also the key exchanges that a network may begin per second.</param>
internal sealed class Handshakes(int perNetwork, int inAll, TimeProvider clock)
{
    /// <summary>The bytes of an IPv6 address that identify a network. One subscriber may own a whole /48.</summary>
    private const int NetworkBytes = 6;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly List<Handshake> underWay = [];
    private readonly Dictionary<IPAddress, int> exchanges = [];
    private readonly Lock gate = new();
    private long windowBegun = clock.GetTimestamp();

    /// <summary>Gives a new connection a slot until the handshake is disposed.</summary>
    /// <param name="connection">Disposed when the slot goes to another connection.</param>
    public Handshake Begin(IPAddress address, IDisposable connection)
    {
        var begun = new Handshake(this, NetworkOf(address), connection);
        Handshake? ended;
        lock (gate)
        {
            ended = GivesWayTo(begun);
            if (ended is not null) underWay.Remove(ended);
            underWay.Add(begun);
        }

        ended?.Connection.Dispose();
        return begun;
    }

    /// <summary>
    /// Counts a key exchange. An exchange costs the node milliseconds, while replaying a hello costs an attacker nothing.
    /// </summary>
    /// <returns>False if the network has used up its exchanges for this second.</returns>
    public bool TryExchangeKeys(Handshake handshake)
    {
        lock (gate)
        {
            if (clock.GetElapsedTime(windowBegun) >= Window)
            {
                windowBegun = clock.GetTimestamp();
                exchanges.Clear();
            }

            var count = exchanges[handshake.Network] = exchanges.GetValueOrDefault(handshake.Network) + 1;
            return count <= perNetwork;
        }
    }

    private Handshake? GivesWayTo(Handshake begun)
    {
        var own = underWay.FindAll(other => other.Network.Equals(begun.Network));
        if (own.Count >= perNetwork) return own[0];
        return underWay.Count < inAll ? null : underWay.GroupBy(other => other.Network).MaxBy(network => network.Count())!.First();
    }

    private static IPAddress NetworkOf(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) return NetworkOf(address.MapToIPv4());
        if (address.Equals(IPAddress.IPv6Loopback)) return IPAddress.Loopback;
        // Any local program can connect from any address in 127.0.0.0/8.
        if (IPAddress.IsLoopback(address)) return address.Equals(IPAddress.Loopback) ? address : IPAddress.None;
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return address;
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(NetworkBytes).Clear();
        return new IPAddress(bytes);
    }

    /// <summary>A connection's handshake.</summary>
    internal sealed class Handshake(Handshakes handshakes, IPAddress network, IDisposable connection) : IDisposable
    {
        public IPAddress Network => network;

        public IDisposable Connection => connection;

        public void Dispose()
        {
            lock (handshakes.gate) handshakes.underWay.Remove(this);
        }
    }
}
