using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Relay;

/// <summary>
/// One end of a circuit. A relay ends a circuit without a word, so this stream works out which quota it was.
/// </summary>
/// <param name="limit">What the relay has announced. Null means no limit.</param>
internal sealed class CircuitStream(PeerStream inner, V1.CircuitLimit? limit, TimeProvider clock) : AsyncStream
{
    /// <summary>The relay's timer has begun a little before this end's.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long begun = clock.GetTimestamp();
    private long read;
    private long written;

    /// <summary>Ends when the stream is disposed of.</summary>
    public Task Closed => closed.Task;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count;
        try
        {
            count = await inner.ReadAsync(buffer, cancellationToken);
        }
        catch (IOException e)
        {
            throw Explain(e.Message);
        }

        Interlocked.Add(ref read, count);
        return count > 0 || buffer.IsEmpty ? count : throw Explain("the peer has hung up");
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Interlocked.Add(ref written, buffer.Length);
        try
        {
            await inner.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException e)
        {
            throw Explain(e.Message);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
            closed.TrySetResult();
        }

        base.Dispose(disposing);
    }

    private AttemptException Explain(string failure)
    {
        var relay = inner.Connection.Peer;
        var carried = (ulong)Math.Max(Interlocked.Read(ref read), Interlocked.Read(ref written));
        if (limit is { Data: > 0 } && carried >= limit.Data)
        {
            return RelayProtocol.Fail(
                relay, $"has ended the circuit at its quota of {limit.Data} bytes (peers.relay.circuit-bytes)");
        }

        if (limit is { Seconds: > 0 } && clock.GetElapsedTime(begun) + Tolerance >= TimeSpan.FromSeconds(limit.Seconds))
        {
            return RelayProtocol.Fail(
                relay, $"has ended the circuit at its quota of {limit.Seconds} s (peers.relay.circuit-time)");
        }

        // A reset drops the bytes under way, so the count may have stopped short of the quota.
        var quota = limit is { Data: > 0 } && carried >= limit.Data / 2 ? $", near its quota of {limit.Data} bytes" : "";
        return RelayProtocol.Fail(relay, $"has ended the circuit{quota}: {failure}");
    }
}
