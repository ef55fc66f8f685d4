using Vivim.Protocol.Content;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Workers;

/// <summary>
/// The gc worker's job for content. It marks from pins and downloads, and frees the other files after the grace period.
/// It takes no lock that an upload or a pin would wait for. docs/spec/content.md says why that is safe.
/// </summary>
internal sealed class ContentSweep(
    ContentStores stores, ContentSources sources, Uploads uploads, Downloads downloads, Replication replication)
{
    /// <summary>The name of the job.</summary>
    public const string Job = "sweep-content";

    /// <returns>A report for people.</returns>
    /// <exception cref="InvalidOperationException">The node uses another table of pins than before, so no file is freed.</exception>
    public async Task<string> Run(CancellationToken cancellation)
    {
        var unfinished = await uploads.Sweep(cancellation) + await replication.SweepCopies(cancellation);
        if (!await stores.AdoptClaims(cancellation))
            throw new InvalidOperationException(
                "no file is freed, because the pins of this node's files were in another database: "
                + $"restore that database, or pin the files that matter and then delete {stores.Folder.PinsId}");
        var (freed, waiting) = ((Files: 0, Bytes: 0L), 0);
        for (var page = await Page(null, cancellation); page.Count > 0; page = await Page(page[^1].Cid, cancellation))
        {
            var (unwanted, downloaded) = (await Unwanted(page, cancellation), downloads.Files());
            foreach (var file in unwanted)
            {
                // Downloads only postpone the end. Otherwise a chain of sessions would store files outside every quota.
                var grace = stores.Settings.Grace + (downloaded.Contains(file.Cid) ? Downloads.Duration : TimeSpan.Zero);
                if (await stores.Disk.Run(() => sources.Local.TryDelete(file, grace), cancellation))
                    freed = (freed.Files + 1, freed.Bytes + file.Size);
                else waiting++;
            }
        }

        return $"freed {freed.Bytes + unfinished} bytes: {freed.Files} files, and {unfinished} bytes of abandoned uploads and copies; "
            + $"{waiting} files wait for the end of their grace period";
    }

    private Task<List<ContentFile>> Page(Cid? after, CancellationToken cancellation) =>
        stores.Disk.Run(() => stores.Files.List(after, ContentMessage.MaxFiles), cancellation);

    private async Task<List<ContentFile>> Unwanted(List<ContentFile> page, CancellationToken cancellation)
    {
        var files = page.ConvertAll(file => file.Cid);
        await stores.Disk.Run(() => sources.Local.Suspect(files), cancellation);
        try
        {
            var withPin = await stores.Claims(claims => files.FindAll(file => claims.WantedSize(file) is not null), cancellation);
            var survey = await sources.Survey(withPin, keep: false, cancellation);
            files = withPin.FindAll(file => !IsSurplus(file, survey));
            return [.. page.ExceptBy(files, file => file.Cid)];
        }
        finally
        {
            // After a failure this keeps them all: a file that was never judged must not use up its grace period.
            await stores.Disk.Run(() => sources.Local.Keep(files), CancellationToken.None);
        }
    }

    /// <summary>An entry whose bytes are gone is surplus too, once other nodes have replaced it. Every backup would report it.</summary>
    private bool IsSurplus(Cid file, Survey survey) => survey.Of(sources.Local.Name, file) == Holding.None
        ? survey.Replicas(file).Count >= stores.Settings.Replicas
        : Placement.Surplus(file, survey.Replicas(file), stores.Settings.Replicas).Contains(sources.Local.Name);
}
