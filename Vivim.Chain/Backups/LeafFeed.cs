using Vivim.Protocol.Content;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Content;

namespace Vivim.Chain.Backups;

/// <summary>Copies a node's new large files into the backup log, leaf by leaf. Used by one thread.</summary>
/// <param name="changes">Notes the files whose entries have changed.</param>
/// <param name="requireRoom">Throws if the log cannot take a file of so many bytes.</param>
internal sealed class LeafFeed(ChangeFeed changes, FileStore files, Action<long> requireRoom, TimeProvider clock)
{
    /// <summary>A file's bytes take their place just after its entry.</summary>
    private static readonly TimeSpan RenameTime = TimeSpan.FromSeconds(1);

    /// <summary>A round that has failed halfway must not write the same files with each retry.</summary>
    private readonly HashSet<Cid> copied = [];

    /// <summary>Writes and syncs the files.</summary>
    public void Ship(LogWriter log)
    {
        changes.Consume(names =>
        {
            // The smallest first, so that one which does not fit holds back only larger ones.
            foreach (var file in names.Select(name => files.Find(Cid.Parse(name))).OfType<ContentFile>().OrderBy(one => one.Size))
            {
                if (file.Size <= FileStore.InlineBytes || copied.Contains(file.Cid)) continue;
                requireRoom(file.Size);
                Copy(file.Cid, log);
                copied.Add(file.Cid);
            }
        });
        copied.Clear();
    }

    private void Copy(Cid file, LogWriter log)
    {
        if (!File.Exists(files.PathOf(file))) Thread.Sleep(RenameTime);
        if (files.IndexOf(file) is not { Tree: var tree }) return;

        var buffer = new byte[tree.LeafSize(0)];
        foreach (var (leaf, hash) in tree.Leaves.Index())
        {
            // A file that is gone or damaged is the scrub's business. Its repair notes it again.
            if (files.ReadLeaf(file, leaf, buffer) is not { } length) break;
            var entry = new LogEntry(LogStreams.Leaves, clock.GetUtcNow().ToUnixTimeMilliseconds()) { Id = hash };
            log.Append(entry, buffer.AsSpan(0, length));
        }

        log.Sync();
    }
}
