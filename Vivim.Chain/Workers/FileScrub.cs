using Vivim.Ledger.Storage;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Workers;

/// <summary>
/// Reads the node's databases to the last page, a part in each run, so that damage is found before somebody needs what is damaged. Used by
/// one task at a time.
/// </summary>
/// <param name="files">Paths of the databases.</param>
/// <param name="maxBytes">What one run reads at most.</param>
internal sealed class FileScrub(IReadOnlyList<string> files, long maxBytes)
{
    /// <summary>Pages between two pauses: 1 MiB.</summary>
    private const long Step = (1 << 20) / PageScrub.PageSize;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private int file;
    private long page;

    /// <summary>Reads on from where the last run has ended; after the last file it begins anew.</summary>
    /// <returns>What was read, and the damage found, for people.</returns>
    public async Task<string> Read(CancellationToken cancellationToken)
    {
        var left = maxBytes / PageScrub.PageSize;
        var damaged = new List<string>();
        while (file < files.Count && left > 0)
        {
            try
            {
                left -= await ReadFile(left, cancellationToken);
            }
            catch (DataDamagedException e)
            {
                damaged.Add(e.Message);
                (file, page) = (file + 1, 0);
            }
        }

        var end = file < files.Count
            ? $"up to page {page} of {Path.GetFileName(files[file])}, the next run goes on there"
            : $"to the end of {files.Count} files";
        if (file == files.Count) file = 0;
        var found = damaged.Count == 0 ? "nothing is damaged" : string.Join("; ", damaged);
        return $"read {(maxBytes - (left * PageScrub.PageSize)) >> 20} MiB {end}: {found}";
    }

    /// <returns>How many pages it has read.</returns>
    private async Task<long> ReadFile(long most, CancellationToken cancellationToken)
    {
        using var scrub = new PageScrub(files[file]);
        var read = 0L;
        for (var pages = scrub.Pages; page < pages && read < most;)
        {
            var step = Math.Min(Step, Math.Min(pages - page, most - read));
            scrub.Require(page, step);
            page += step;
            read += step;
            await Task.Delay(Pause, cancellationToken);
        }

        if (page >= scrub.Pages) (file, page) = (file + 1, 0);
        return read;
    }
}
