using System.Net;
using System.Net.Sockets;

namespace Vivim.Actors.Remoting;

/// <summary>
/// The connections that have not shown a certificate yet, of one network and in all. A new one always gets a place: where there is none
/// left, the oldest of the network that has the most is closed. So whoever shows no certificate keeps no member out. Thread-safe.
/// </summary>
/// <param name="perNetwork">Places of one network, and key exchanges that it may begin in a second.</param>
internal sealed class Handshakes(int perNetwork, int inAll, TimeProvider clock)
{
    /// <summary>Bytes of an IPv6 address that name a network: one line may have a /48.</summary>
    private const int NetworkBytes = 6;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly List<Handshake> underWay = [];
    private readonly Dictionary<IPAddress, int> exchanges = [];
    private readonly Lock gate = new();
    private long windowBegun = clock.GetTimestamp();

    /// <summary>Gives a new connection its place, until the handshake is disposed.</summary>
    /// <param name="connection">Disposed when the place goes to another connection.</param>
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

    /// <summary>Counts a key exchange. It costs the node milliseconds, and a stranger who replays a hello nothing.</summary>
    /// <returns>False where the network has had its exchanges of this second.</returns>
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
        // Any program of this machine may call from each address of 127.0.0.0/8.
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
