using Vivim.Transport.Streams;

namespace Vivim.Transport.Http;

/// <summary>A stream that lives inside an HTTP request, which must not end before the stream is closed.</summary>
internal abstract class OwnedStream : AsyncStream
{
    private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int isClosing;

    /// <summary>Ends when the stream has been disposed of and has let go of its request. It never fails.</summary>
    public Task Closed => closed.Task;

    public sealed override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Closed;
    }

    /// <summary>Runs once. It must end soon, whatever the other side does.</summary>
    protected abstract Task Shutdown();

    protected sealed override void Dispose(bool disposing)
    {
        if (disposing && Interlocked.Exchange(ref isClosing, 1) == 0) _ = RunShutdown();
        base.Dispose(disposing);
    }

    private async Task RunShutdown()
    {
        await Shutdown().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        closed.SetResult();
    }
}
