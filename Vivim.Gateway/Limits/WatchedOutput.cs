using System.IO.Pipelines;

namespace Vivim.Gateway.Limits;

/// <summary>A connection's output, whose bytes the limits see, and which tells when the socket takes no more.</summary>
/// <param name="watch">Gets the bytes as they are written.</param>
/// <param name="setClogged">Gets true when a flush begins to wait, and false when that flush is over.</param>
internal sealed class WatchedOutput(PipeWriter output, Action<ReadOnlySpan<byte>> watch, Action<bool> setClogged) : PipeWriter
{
    private Memory<byte> lent;

    public override bool CanGetUnflushedBytes => output.CanGetUnflushedBytes;

    public override long UnflushedBytes => output.UnflushedBytes;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        var flush = output.FlushAsync(cancellationToken);
        return flush.IsCompleted ? flush : Await(flush);
    }

    public override Memory<byte> GetMemory(int sizeHint = 0) => lent = output.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        watch(lent.Span[..bytes]);
        lent = lent[bytes..];
        output.Advance(bytes);
    }

    public override void CancelPendingFlush() => output.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => output.Complete(exception);

    private async ValueTask<FlushResult> Await(ValueTask<FlushResult> flush)
    {
        setClogged(true);
        try
        {
            return await flush;
        }
        finally
        {
            setClogged(false);
        }
    }
}
