using System.Threading.Channels;

namespace Vivim.Actors.Loops;

/// <summary>Wakes an idle loop. A signal that comes while the loop works is kept for its next wait. Thread-safe.</summary>
public sealed class LoopSignal
{
    private readonly Channel<bool> signals =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Says that there is work.</summary>
    public void Set() => signals.Writer.TryWrite(true);

    /// <summary>Waits for a signal, and consumes it.</summary>
    public Task Wait(CancellationToken cancellation) => signals.Reader.ReadAsync(cancellation).AsTask();
}
