namespace Vivim.Faults.Processes;

/// <summary>Processes that only compete for the processors. They end with this process.</summary>
internal sealed class BusyLoops(int count, WorkFolder folder) : IAsyncDisposable
{
    private readonly List<LoggedProcess> loops =
    [
        .. Enumerable.Range(0, count).Select(_ => LoggedProcess.Start(
            ["sh", "-c", "while kill -0 $PPID; do :; done"], folder.PathOf("busy.log"))),
    ];

    public async ValueTask DisposeAsync()
    {
        foreach (var loop in loops)
        {
            await loop.KillAsync();
            loop.Dispose();
        }
    }
}
