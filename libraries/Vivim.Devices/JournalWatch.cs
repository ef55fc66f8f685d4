using Vivim.Client;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>Has an open account look once a minute for what its node has lost, since it may be idle.</summary>
internal sealed class JournalWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource stop = new();

    public JournalWatch(VivimClient client, SigningKey key, Action<string> warn)
    {
        var stopped = stop.Token;
        _ = Task.Run(() => RunAsync(client, key, warn, stopped), stopped);
    }

    public void Dispose()
    {
        if (!stop.IsCancellationRequested) stop.Cancel();
        stop.Dispose();
    }

    private static async Task RunAsync(
        VivimClient client, SigningKey key, Action<string> warn, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            try
            {
                await client.ResendLostAsync(key, cancellation);
            }
            catch (Exception e)
            {
                // A closing account disposes of the client and the key, perhaps during a look.
                if (cancellation.IsCancellationRequested) return;

                // Nobody awaits this task, so a failure must neither go unseen nor end the watch.
                warn($"the look for what the node has lost has failed, and is repeated: {e.Message}");
            }
        }
    }
}
