using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Workers;

/// <summary>Verifies this node's files, some in each run, so that damage is repaired while another replica is still good.</summary>
internal sealed class ContentScrub(ContentStores stores, LocalSource local)
{
    /// <summary>Begins anywhere. Otherwise a node that restarts often would never reach its last files.</summary>
    private Cid cursor = Cid.Of(CidCodec.DagPb, Guid.NewGuid().ToByteArray());

    /// <summary>Continues where the last run has ended, and always finishes a file. One run at a time.</summary>
    /// <returns>A report for people.</returns>
    public async Task<string> Run(CancellationToken cancellation)
    {
        const int leastBytes = 64 << 10;
        var (bytes, work, damaged, first) = (0L, 0L, 0, (Cid?)null);
        while (work < stores.Settings.ScrubBytes && await stores.Disk.Run(Next, cancellation) is { } file && file.Cid != first)
        {
            (first, cursor) = (first ?? file.Cid, file.Cid);
            if (!await IsIntact(file.Cid, cancellation)) damaged++;
            (bytes, work) = (bytes + file.Size, work + Math.Max(file.Size, leastBytes));
        }

        var extent = work < stores.Settings.ScrubBytes ? "in all files" : $"up to {cursor}";
        return $"read {bytes >> 20} MiB {extent}: {damaged} files are damaged or gone";
    }

    private ContentFile? Next() => stores.Files.List(cursor, 1).SingleOrDefault() ?? stores.Files.List(null, 1).SingleOrDefault();

    private async Task<bool> IsIntact(Cid file, CancellationToken cancellation)
    {
        if (await local.IndexOf(file, holding => holding != Holding.None, cancellation) is not { Tree: var tree })
        {
            // The bytes are gone, or the index is damaged. Nobody can read such a copy, so it must not count as a replica.
            await stores.Disk.Run(() => stores.Files.Mark(file, isDamaged: true), cancellation);
            return false;
        }

        try
        {
            await new ContentReader(tree, [local], []).Read(Enumerable.Range(0, tree.Leaves.Count), cancellation).CountAsync(cancellation);
            // A read that failed only for a moment may have marked a good copy.
            await stores.Disk.Run(() => stores.Files.Mark(file, isDamaged: false), cancellation);
            return true;
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.ContentUnavailable)
        {
            // The reader has marked the copy, and the next replication repairs it.
            return false;
        }
    }
}
