using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>The UDP ports that associations may bind, one each.</summary>
public sealed record PortRange(int First, int Last)
{
    /// <summary>Lets the system pick.</summary>
    public static PortRange Any { get; } = new(0, 0);

    /// <inheritdoc/>
    public override string ToString() => $"{First}-{Last}";
}

/// <summary>
/// A UDP socket on all addresses of the machine, of both IP versions. Any thread may send; one reads.
/// </summary>
internal sealed class UdpPort : IDisposable
{
    private const int BufferBytes = 1 << 20;

    private readonly Socket socket = new(SocketType.Dgram, ProtocolType.Udp);
    private readonly IPEndPoint anywhere;
    private bool isReadable;

    /// <exception cref="IOException">No port of the range is free.</exception>
    public UdpPort(PortRange range)
    {
        anywhere = new IPEndPoint(socket.DualMode ? IPAddress.IPv6Any : IPAddress.Any, 0);
        socket.ReceiveBufferSize = BufferBytes;
        // A full buffer then loses the datagram, as a router would, and holds up no thread.
        socket.Blocking = false;
        var count = range.Last - range.First + 1;
        var start = Random.Shared.Next(count);
        for (var i = 0; i < count && !socket.IsBound; i++) TryBind(range.First + ((start + i) % count));
        if (socket.IsBound) return;
        socket.Dispose();
        throw new IOException(range == PortRange.Any ? "no UDP port is free" : $"no UDP port of {range} is free");
    }

    /// <summary>The machine's addresses with this port, IPv4 first.</summary>
    public IEnumerable<IPEndPoint> ListAddresses()
    {
        var port = (socket.LocalEndPoint as IPEndPoint)?.Port ?? 0;
        return NetworkInterface.GetAllNetworkInterfaces()
            .Where(device => device.OperationalStatus != OperationalStatus.Down)
            .SelectMany(device => device.GetIPProperties().UnicastAddresses, (_, own) => own.Address)
            .Where(own => own.AddressFamily == AddressFamily.InterNetwork || (socket.DualMode && !own.IsIPv6LinkLocal))
            .OrderBy(own => own.AddressFamily)
            .Select(own => new IPEndPoint(own, port));
    }

    /// <returns>Whether a datagram has come.</returns>
    public bool Wait(TimeSpan timeout)
    {
        isReadable = isReadable || socket.Poll(timeout, SelectMode.SelectRead);
        return isReadable;
    }

    /// <summary>Reads the datagram that <see cref="Wait"/> has announced.</summary>
    /// <returns>Its sender, or null if the system had only an error to report.</returns>
    public IPEndPoint? Receive(Span<byte> buffer, out int length)
    {
        isReadable = false;
        try
        {
            EndPoint from = anywhere;
            length = socket.ReceiveFrom(buffer, ref from);
            var sender = (IPEndPoint)from;
            return sender.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(sender.Address.MapToIPv4(), sender.Port) : sender;
        }
        catch (SocketException)
        {
            length = 0;
            return null;
        }
    }

    /// <summary>A datagram that cannot be sent counts as lost: many candidates have no route.</summary>
    public void Send(IPEndPoint to, ReadOnlySpan<byte> datagram)
    {
        try
        {
            if (socket.DualMode || to.AddressFamily == socket.AddressFamily) socket.SendTo(datagram, to);
        }
        catch (SocketException)
        {
            // The layers above repeat it, or give up in time.
        }
    }

    public void Dispose() => socket.Dispose();

    private void TryBind(int port)
    {
        try
        {
            socket.Bind(new IPEndPoint(anywhere.Address, port));
        }
        catch (SocketException)
        {
            // The next port may be free.
        }
    }
}
