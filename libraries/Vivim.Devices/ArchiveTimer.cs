namespace Vivim.Devices;

/// <summary>Archives an account's last messages when no further one has done so: after five minutes, and at its closing.</summary>
internal sealed class ArchiveTimer(Action<string> warn) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ClosingTimeout = TimeSpan.FromSeconds(5);

    private readonly PeriodicTimer timer = new(Interval);
    private readonly CancellationTokenSource stop = new();
    private Task running = Task.CompletedTask;
    private volatile bool isDue;

    public void NoteDeferred() => isDue = true;

    public void Start(MessageDevice device) => running = Task.Run(() => RunAsync(device));

    /// <summary>Waits for a last update. What that misses, the account archives when it is next opened.</summary>
    public void Dispose()
    {
        if (running.IsCompleted) return;
        stop.CancelAfter(ClosingTimeout);
        timer.Dispose();
        running.GetAwaiter().GetResult();
        stop.Dispose();
    }

    private async Task RunAsync(MessageDevice device)
    {
        for (var isOpen = true; isOpen;)
        {
            isOpen = await timer.WaitForNextTickAsync();
            if (!isDue) continue;
            isDue = false;
            try
            {
                (await device.UpdateArchiveAsync(stop.Token)).Warnings.ForEach(warn);
            }
            catch (Exception e)
            {
                isDue = true;
                warn($"your archive is not up to date: {e.Message}");
            }
        }
    }
}
