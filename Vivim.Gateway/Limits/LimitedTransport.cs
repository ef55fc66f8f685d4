using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Vivim.Gateway.Configuration;

namespace Vivim.Gateway.Limits;

/// <summary>Kestrel's sockets, with the <see cref="AcceptLimiter"/> inside the accept loop.</summary>
internal sealed class LimitedTransport(SocketTransportFactory sockets, AcceptLimiter limiter, LimitSettings settings)
    : IConnectionListenerFactory
{
    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), limiter, settings);

    /// <summary>Serves an accepted connection, then releases its socket. This must be the first middleware of every listener.</summary>
    public async Task Serve(ConnectionContext connection, ConnectionDelegate next)
    {
        try
        {
            await next(connection);
        }
        finally
        {
            limiter.Release(ConnectionLimiter.AddressOf(connection, settings));
        }
    }

    private sealed class Listener(IConnectionListener inner, AcceptLimiter limiter, LimitSettings settings)
        : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await inner.AcceptAsync(cancellationToken) is { } connection)
            {
                if (limiter.TryAccept(ConnectionLimiter.AddressOf(connection, settings))) return connection;
                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
