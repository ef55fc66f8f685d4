using System.Net.WebSockets;
using Vivim.Transport.Http;

namespace Vivim.Transport.WebSockets;

/// <summary>
/// A WebSocket's binary messages as one stream of bytes (libp2p/specs, websockets). Message boundaries mean nothing,
/// so no message is ever buffered whole. Cancelling a read or a write closes the stream.
/// </summary>
/// <param name="abort">Closes the connection under the WebSocket.</param>
internal sealed class WebSocketByteStream(WebSocket socket, FramingMeter meter, Action abort) : OwnedStream
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await using var closing = CloseOn(cancellationToken);
        try
        {
            ValueWebSocketReceiveResult received;
            do
            {
                received = await socket.ReceiveAsync(buffer, CancellationToken.None);
            }
            while (received is { Count: 0, MessageType: WebSocketMessageType.Binary } && !buffer.IsEmpty);
            cancellationToken.ThrowIfCancellationRequested();
            meter.Credit(received.Count);
            return received.MessageType != WebSocketMessageType.Text
                ? received.Count
                : throw new IOException("the peer has sent a WebSocket text message, and only binary ones are allowed");
        }
        catch (Exception e) when (e is WebSocketException or ObjectDisposedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Explain(e);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await using var closing = CloseOn(cancellationToken);
        try
        {
            await socket.SendAsync(buffer, WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);
        }
        catch (Exception e) when (e is WebSocketException or ObjectDisposedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Explain(e);
        }
    }

    protected override async Task Shutdown()
    {
        try
        {
            await Task.Yield();
            var closing = socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
            await closing.WaitAsync(CloseTimeout);
        }
        finally
        {
            abort();
            socket.Dispose();
        }
    }

    /// <summary>
    /// The WebSocket's own cancellation would abort it without a close frame, which browsers report as an error.
    /// </summary>
    private CancellationTokenRegistration CloseOn(CancellationToken cancellation) =>
        cancellation.UnsafeRegister(static stream => (stream as Stream)?.Dispose(), this);

    private IOException Explain(Exception failure)
    {
        if (meter.IsExceeded) return new IOException("the peer has sent more WebSocket framing than data");
        return failure is WebSocketException { WebSocketErrorCode: WebSocketError.Faulted }
            ? new IOException($"the peer has broken the WebSocket protocol: {failure.Message}")
            : new EndOfStreamException("the WebSocket has ended", failure);
    }
}
