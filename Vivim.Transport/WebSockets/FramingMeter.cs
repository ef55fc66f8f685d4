using Vivim.Transport.Streams;

namespace Vivim.Transport.WebSockets;

/// <summary>
/// Lies under a WebSocket, and ends it if it carries more framing than data. Pings and empty messages never reach yamux,
/// whose rate limit would therefore not see a flood of them.
/// </summary>
internal sealed class FramingMeter(Stream inner) : AsyncStream
{
    /// <summary>More than one read, because a read is charged before its payload is credited.</summary>
    private const int MaxCreditBytes = 256 << 10;

    private long credit = MaxCreditBytes;

    /// <summary>Whether the meter has ended the connection.</summary>
    public bool IsExceeded => credit < 0;

    /// <summary>Each byte of payload pays for itself and for one byte of framing.</summary>
    public void Credit(int payloadBytes) => credit = Math.Min(MaxCreditBytes, credit + (2L * payloadBytes));

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsExceeded) throw new IOException("too much WebSocket framing");
        var count = await inner.ReadAsync(buffer, cancellationToken);
        credit -= count;
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(buffer, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }
}
