using System.Net;
using System.Net.Sockets;

namespace Vivim.Tests.Gateway.Limits;

/// <summary>Callers from other addresses of the own machine, each of which is a caller of its own to the node.</summary>
internal static class TestCallers
{
    /// <summary>The address of a caller who is not the node's own machine.</summary>
    public static IPAddress Stranger(int number) => new([127, 0, 1, (byte)number]);

    /// <summary>A connection from an address; null for the own machine's.</summary>
    public static async Task<Socket> SocketAsync(Uri node, IPAddress? from)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (from is not null) socket.Bind(new IPEndPoint(from, 0));
            await socket.ConnectAsync(IPAddress.Loopback, node.Port);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Makes the connections of an HTTP client from an address.</summary>
    public static SocketsHttpHandler From(IPAddress? from) => new()
    {
        UseProxy = false,
        ConnectCallback = async (context, _) =>
            new NetworkStream(await SocketAsync(context.InitialRequestMessage.RequestUri!, from), ownsSocket: true),
    };
}
