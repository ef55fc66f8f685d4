using Vivim.Actors.Loops;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content;

/// <summary>Erases a deleted account's preferences, its pins, and this node's copies of the files that nobody else pins.</summary>
internal sealed class ContentEraser(ContentStores stores, LocalSource local)
{
    /// <summary>The files of one turn at a database, so that a person with many delays nobody.</summary>
    private const int BatchSize = 200;

    /// <param name="published">The files of the person's posts and profile, which may have lost their pins earlier.</param>
    public async Task Erase(Did person, IEnumerable<Cid> published, LoopStep step)
    {
        var cancellation = step.Cancellation;
        await stores.Preferences(table => table.DeleteOwner($"{person}"), cancellation);
        var pinned = await stores.Claims(claims => claims.RetireOwner($"{person}", stores.Settings.Grace), cancellation);

        // With another table of pins, the files of others would seem unwanted too.
        if (await stores.AdoptClaims(cancellation))
        {
            foreach (var batch in pinned.Union(published).Chunk(BatchSize))
            {
                await DeleteUnpinned(batch, cancellation);
                await step.Yield();
            }
        }

        await stores.Disk.Run(stores.Files.Purge, cancellation);
    }

    /// <summary>As the gc does, but without a grace period. An upload or a pin in between keeps its file.</summary>
    private async Task DeleteUnpinned(Cid[] files, CancellationToken cancellation)
    {
        await stores.Disk.Run(() => local.Suspect(files), cancellation);
        try
        {
            var unpinned = await stores.Claims(claims => Array.FindAll(files, file => claims.WantedSize(file) is null), cancellation);
            await stores.Disk.Run(() => Array.ForEach(unpinned, Delete), cancellation);
        }
        finally
        {
            await stores.Disk.Run(() => local.Keep(files), CancellationToken.None);
        }
    }

    private void Delete(Cid file)
    {
        if (stores.Files.Find(file) is { } stored) local.TryDelete(stored, TimeSpan.Zero);
    }
}
