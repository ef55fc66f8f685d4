using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;

namespace Vivim.Chain.Backups;

/// <summary>Copies a node's final blocks into the backup log. One thread ships, and any may read the height.</summary>
internal sealed class BlockFeed(IChainReader chain, LogFolder folder)
{
    private ulong loggedHeight;
    private bool hasResumed;

    /// <summary>The last block that needs no logging.</summary>
    public ulong LoggedHeight => Volatile.Read(ref loggedHeight);

    /// <summary>Whether there is something to ship.</summary>
    public bool HasWork => !hasResumed || chain.Heights().Newest > LoggedHeight;

    /// <summary>Writes and syncs the new blocks.</summary>
    /// <param name="findBackup">Returns the node's newest backup, or null.</param>
    /// <returns>False if it had to leave blocks out, as after a state sync.</returns>
    public bool Ship(LogWriter log, Func<BackupManifest?> findBackup, long nowMs)
    {
        var (oldest, newest) = chain.Heights();
        var from = hasResumed ? LoggedHeight : FindResumeHeight(findBackup());
        var isWhole = from + 1 >= oldest;
        for (var height = (from ?? 0) + 1; isWhole && height <= newest; height++)
        {
            if (chain.Read(height) is { } record) LoggedBlock.Append(log, record, nowMs);
            else isWhole = false;
        }

        log.Sync();
        Volatile.Write(ref loggedHeight, newest);
        hasResumed = true;
        return isWhole;
    }

    /// <summary>Whether a log leads from a backup to a height of this chain.</summary>
    public bool Reaches(LogIndex index, BackupManifest backup, ulong height)
    {
        var start = Hash256.FromHex(backup.BlockId);
        if (height <= backup.Height) return IsOnChain(backup.Height, start);
        var logged = index.Trace(LogStreams.Blocks, start).ElementAtOrDefault((int)(height - backup.Height - 1));
        return logged is not null && IsOnChain(height, logged.Entry.Id);
    }

    /// <returns>Null if neither the log nor the backup ends on this chain.</returns>
    private ulong? FindResumeHeight(BackupManifest? backup)
    {
        if (backup is null) return null;
        var index = new LogIndex();
        var newest = folder.ListSegments().Where(segment => segment.Lane == LogStreams.Blocks).TakeLast(1);
        index.Add(folder.Node, newest, CancellationToken.None);
        var last = index.List(LogStreams.Blocks) is [.., var stored] ? LoggedBlock.Read(stored).Block.Header : null;
        if (last?.Height > backup.Height && IsOnChain(last.Height, last.Id)) return last.Height;
        return IsOnChain(backup.Height, Hash256.FromHex(backup.BlockId)) ? backup.Height : null;
    }

    private bool IsOnChain(ulong height, Hash256 id) => height == 0 || chain.ReadHeader(height)?.Id == id;
}
