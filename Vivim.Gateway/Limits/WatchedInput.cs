using System.Buffers;
using System.IO.Pipelines;

namespace Vivim.Gateway.Limits;

/// <summary>A connection whose incoming bytes the limits see once, before the server does.</summary>
/// <param name="pause">Delays a read. It throws to end the connection.</param>
/// <param name="watch">Gets the new bytes. It throws to end the connection.</param>
internal sealed class WatchedInput(IDuplexPipe transport, Func<ValueTask> pause, Action<ReadOnlySequence<byte>> watch)
    : PipeReader, IDuplexPipe
{
    private ReadOnlySequence<byte> buffer;

    // What the server has not consumed comes again at the start of the next read.
    private long seenBytes;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await transport.Input.ReadAsync(cancellationToken);
        try
        {
            await pause();
            Watch(result);
        }
        catch
        {
            transport.Input.AdvanceTo(result.Buffer.End);
            seenBytes = 0;
            throw;
        }

        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!transport.Input.TryRead(out result)) return false;
        // The next read that can wait makes up for this one's pause.
        Watch(result);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        seenBytes = buffer.Slice(consumed).Length;
        transport.Input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    private void Watch(ReadResult result)
    {
        buffer = result.Buffer;
        if (buffer.Length > seenBytes) watch(buffer.Slice(seenBytes));
    }
}
