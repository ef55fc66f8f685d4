using Vivim.Extensions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content;

/// <summary>Erases a deleted account's preferences, uploads and pins, and this node's copies of the files that nobody else pins.</summary>
internal sealed class ContentEraser(ContentStores stores, LocalSource local, Uploads uploads)
{
    /// <summary>The files of one turn at a database, so that a person with many delays nobody.</summary>
    private const int BatchSize = 200;

    /// <param name="published">The files of the person's posts and profile, which may have lost their pins earlier.</param>
    /// <returns>False if a copy is left for another attempt.</returns>
    public async Task<bool> Erase(Did person, IEnumerable<Cid> published, LoopStep step)
    {
        var cancellation = step.Cancellation;
        await stores.Preferences(table => table.DeleteOwner($"{person}"), cancellation);
        await uploads.DeleteAll($"{person}", cancellation);
        var pinned = await stores.Claims(claims => claims.RetireOwner($"{person}", stores.Settings.Grace), cancellation);

        // With another table of pins, the files of others would seem unwanted too.
        if (!await stores.AdoptClaims(cancellation)) return false;
        var isComplete = true;
        foreach (var batch in pinned.Union(published).Chunk(BatchSize))
        {
            isComplete &= await DeleteUnpinned(batch, cancellation);
            await step.Yield();
        }

        return await stores.Disk.Run(stores.Files.TryPurge, cancellation) && isComplete;
    }

    /// <summary>As the gc does, but without a grace period. An upload or a pin in between keeps its file.</summary>
    private async Task<bool> DeleteUnpinned(Cid[] files, CancellationToken cancellation)
    {
        await stores.Disk.Run(() => local.Suspect(files), cancellation);
        try
        {
            var unpinned = await stores.Claims(claims => Array.FindAll(files, file => claims.WantedSize(file) is null), cancellation);
            return await stores.Disk.Run(() => unpinned.Count(TryDelete) == unpinned.Length, cancellation);
        }
        finally
        {
            await stores.Disk.Run(() => local.Keep(files), CancellationToken.None);
        }
    }

    private bool TryDelete(Cid file) => stores.Files.Find(file) is not { } stored || local.TryDelete(stored, TimeSpan.Zero);
}
