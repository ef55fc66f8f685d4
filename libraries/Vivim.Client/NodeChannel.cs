using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;

namespace Vivim.Client;

/// <summary>The connection to one address. Each has its own, because TLS names and tokens depend on the host.</summary>
internal sealed class NodeChannel : IDisposable
{
    /// <summary>The largest message that the client accepts, in bytes. It fits the largest block with its receipts.</summary>
    private const int MaxMessageSize = 64 << 20;

    private readonly GrpcChannel channel;

    /// <param name="pingInterval">A node that is silent for twice this time counts as lost.</param>
    public NodeChannel(Uri address, IPAddress? source, TimeSpan pingInterval)
    {
        var handler = new SocketsHttpHandler
        {
            // It includes the TLS handshake, for which a busy machine has needed more than 5 s.
            ConnectTimeout = TimeSpan.FromSeconds(15),
            KeepAlivePingDelay = pingInterval,
            KeepAlivePingTimeout = pingInterval,
            EnableMultipleHttp2Connections = true,
            UseProxy = !address.IsLoopback,
            ConnectCallback = source is null ? null : (to, token) => OpenAsync(source, to.DnsEndPoint, token),
        };
        var options = new GrpcChannelOptions
        {
            HttpHandler = new StreamReplayGuard(handler),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageSize,
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(100),
            MaxReconnectBackoff = TimeSpan.FromSeconds(1),
        };
        Address = address;
        channel = GrpcChannel.ForAddress(address, options);
        Invoker = channel.CreateCallInvoker();
    }

    public Uri Address { get; }

    public CallInvoker Invoker { get; }

    public void Dispose() => channel.Dispose();

    private static async ValueTask<Stream> OpenAsync(IPAddress source, EndPoint node, CancellationToken cancellationToken)
    {
        var socket = new Socket(source.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(node, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
