using Vivim.Client;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>Has an open account look once a minute for what its node has lost, since it may be idle.</summary>
internal sealed class JournalWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource stop = new();

    public JournalWatch(VivimClient client, SigningKey key)
    {
        var stopped = stop.Token;
        _ = Task.Run(() => RunAsync(client, key, stopped), stopped);
    }

    public void Dispose()
    {
        if (!stop.IsCancellationRequested) stop.Cancel();
        stop.Dispose();
    }

    private static async Task RunAsync(VivimClient client, SigningKey key, CancellationToken cancellation)
    {
        try
        {
            using var timer = new PeriodicTimer(Interval);
            while (await timer.WaitForNextTickAsync(cancellation)) await client.ResendLostAsync(key, cancellation);
        }
        catch (ObjectDisposedException) when (cancellation.IsCancellationRequested)
        {
            // The account has closed the client or the key during a look.
        }
    }
}
