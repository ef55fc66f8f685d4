using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Vivim.Transport.Libp2p;

/// <summary>Accepts connections on listening sockets, and hands them to a <see cref="Listener"/>.</summary>
internal sealed class AcceptLoops(TimeProvider clock, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource stop = new();
    private readonly List<Task> loops = [];

    /// <param name="listening">The loop closes it when it ends.</param>
    /// <param name="wrap">Makes the connection of an accepted socket.</param>
    public void Start(Socket listening, Listener listener, Func<Socket, RawConnection> wrap) =>
        loops.Add(Run(listening, listener, wrap, stop.Token));

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll(loops);
        stop.Dispose();
    }

    private async Task Run(
        Socket listening, Listener listener, Func<Socket, RawConnection> wrap, CancellationToken stopping)
    {
        using var owned = listening;
        while (!stopping.IsCancellationRequested)
        {
            Socket? socket = null;
            try
            {
                socket = await listening.AcceptAsync(stopping);
                var raw = wrap(socket);
                var slot = listener.Reserve(raw.Origin, socket.Dispose);
                if (slot is null) socket.Dispose();
                else _ = Task.Run(() => listener.Handshake(slot, raw), CancellationToken.None);
            }
            catch (Exception e)
            {
                var isExpected = e is SocketException or IOException or OperationCanceledException;
                var level = isExpected ? LogLevel.Debug : LogLevel.Warning;
                log.Log(level, "a connection cannot be accepted: {Failure}", e.Message);
                socket?.Dispose();
                // Without a socket, the process has most likely run out of file handles, or is stopping.
                var pause = socket is null ? Task.Delay(FailurePause, clock, stopping) : Task.CompletedTask;
                await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
