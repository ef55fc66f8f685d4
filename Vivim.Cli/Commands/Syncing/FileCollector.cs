using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>Brings a person's published files to the called operator, from this machine and from other nodes.</summary>
internal static class FileCollector
{
    /// <summary>Pins each file that the operator does not yet keep for the person. It can be repeated.</summary>
    /// <returns>The files that are not to be had, are taken down, or do not fit the quota.</returns>
    public static async Task<List<Cid>> CollectAsync(
        Terminal terminal, ContentClient content, PublishedFiles published, CancellationToken cancellationToken)
    {
        var pins = await ListPinsAsync(content, cancellationToken);
        var wanted = published.Files.Keys.Where(cid => pins.GetValueOrDefault(cid) is not { Holders.Count: > 0 }).ToList();
        List<Cid> missing = [];
        string? quotaRefusal = null;
        await ProgressBars.RunAsync(terminal, async report =>
        {
            foreach (var (number, cid) in wanted.Index())
            {
                try
                {
                    var reason = pins.GetValueOrDefault(cid)?.Reason ?? published.Files[cid];
                    await PinAsync(content, cid, published.Copies.Find(cid), reason, cancellationToken);
                }
                catch (VivimException e) when (e.Reason == ErrorReason.FileTakenDown.Name)
                {
                    missing.Add(cid);
                }
                catch (VivimException e) when (IsLacking(e) || e.Reason == ErrorReason.StorageQuotaExceeded.Name)
                {
                    // A smaller file may still fit.
                    if (!IsLacking(e)) quotaRefusal = e.Message;
                    missing.Add(cid);
                }

                report("files", number + 1, wanted.Count);
            }

            return true;
        });
        if (quotaRefusal is not null) terminal.Warn($"not all your files fit: {quotaRefusal}");
        return missing;
    }

    /// <summary>Pins a file by uploading a copy, or without one by letting the node find it.</summary>
    public static async Task PinAsync(
        ContentClient content, Cid cid, string? copy, string reason, CancellationToken cancellationToken)
    {
        if (copy is null)
        {
            await content.PinAsync(cid, reason, cancellationToken);
            return;
        }

        await using var bytes = RegularFile.Open(copy);
        await content.PutAsync(bytes, key: $"{cid}", resume: true, reason, cancellationToken: cancellationToken);
    }

    /// <summary>Lists all pins of the caller.</summary>
    public static async Task<Dictionary<Cid, V1.ContentPin>> ListPinsAsync(
        ContentClient content, CancellationToken cancellationToken)
    {
        Dictionary<Cid, V1.ContentPin> pins = [];
        var pages = new PageTokens("pins");
        do
        {
            var page = await content.ListPinsAsync(pageToken: pages.Token, cancellationToken: cancellationToken);
            foreach (var pin in page.Pins) pins[Cid.Parse(pin.Cid)] = pin;
            pages.MoveTo(page.NextPageToken);
        }
        while (pages.HasMore);
        return pins;
    }

    /// <summary>Whether a call has failed because no node delivers its file.</summary>
    public static bool IsLacking(VivimException failure) =>
        failure.Reason == ErrorReason.ContentUnknown.Name || failure.Reason == ErrorReason.ContentUnavailable.Name;

    /// <summary>Names each missing file with its post, and says how it may still come.</summary>
    public static void ShowMissing(Terminal terminal, PublishedFiles published, IReadOnlyList<Cid> missing)
    {
        if (missing.Count == 0) return;
        foreach (var cid in missing) terminal.Remark($"Missing: {cid}, {published.Describe(cid)}");
        terminal.Warn(
            $"missing texts and files: {missing.Count}. Run 'vivim messages move' at your new operator on the machine "
            + "that has published them, or when a node that has them is back");
    }
}
