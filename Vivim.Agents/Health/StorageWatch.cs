using Vivim.Chain.Queries;

namespace Vivim.Agents.Health;

/// <summary>
/// Reads a node's disk and backups, so that a hanging disk silences no node and blocks one thread at most.
/// </summary>
internal sealed class StorageWatch(INodeStorage storage, TimeProvider clock)
{
    /// <summary>Well within the time for which the agent waits for a node.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.5);

    private readonly Lock gate = new();
    private Task<LowDisk?>? disk;
    private Task<BackupState?>? backups;

    /// <summary>Reads both at once. A data folder that does not answer is left to the node's probe <c>disk</c>.</summary>
    public async Task<(LowDisk? Disk, BackupState? Backups)> Read(CancellationToken cancellation)
    {
        Task<LowDisk?> diskRead;
        Task<BackupState?> backupsRead;
        lock (gate)
        {
            if (disk is not { IsCompleted: false }) disk = Task.Run(storage.FindLowDisk, CancellationToken.None);
            if (backups is not { IsCompleted: false }) backups = Task.Run(storage.ReadBackups, CancellationToken.None);
            diskRead = disk;
            backupsRead = backups;
        }

        Task both = Task.WhenAll(diskRead, backupsRead);
        await both.WaitAsync(Timeout, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var obstacle = backupsRead.Exception?.InnerException?.Message ?? "its folder does not answer";
        return (
            diskRead.IsCompletedSuccessfully ? await diskRead : null,
            backupsRead.IsCompletedSuccessfully ? await backupsRead : new BackupState(IsOverdue: false, obstacle));
    }
}
