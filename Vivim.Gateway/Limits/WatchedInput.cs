using System.Buffers;
using System.IO.Pipelines;

namespace Vivim.Gateway.Limits;

/// <summary>The input of a connection or a call, whose bytes the limits see once, before the server does.</summary>
/// <param name="pause">Delays a read. It throws to end the connection.</param>
/// <param name="watch">Gets the new bytes. It throws to end the connection.</param>
internal sealed class WatchedInput(PipeReader input, Func<ValueTask> pause, Action<ReadOnlySequence<byte>> watch) : PipeReader
{
    private ReadOnlySequence<byte> buffer;

    // What the server has not consumed comes again at the start of the next read.
    private long seenBytes;

    /// <summary>Called by each read that has reached the end of the input.</summary>
    public Action? OnEnd { get; init; }

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await input.ReadAsync(cancellationToken);
        try
        {
            await pause();
            Watch(result);
        }
        catch
        {
            input.AdvanceTo(result.Buffer.End);
            seenBytes = 0;
            throw;
        }

        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!input.TryRead(out result)) return false;
        // The next read that can wait makes up for this one's pause.
        Watch(result);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        seenBytes = buffer.Slice(consumed).Length;
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    private void Watch(ReadResult result)
    {
        buffer = result.Buffer;
        if (buffer.Length > seenBytes) watch(buffer.Slice(seenBytes));
        if (result.IsCompleted) OnEnd?.Invoke();
    }
}
