using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>A file that was not to be had, and why.</summary>
internal sealed record MissingFile(Cid Cid, string Problem)
{
    public string Describe(PublishedFiles published) => $"{Cid}, {published.Describe(Cid)}: {Problem}";
}

/// <summary>Brings a person's files to the called operator, from this machine and from other nodes.</summary>
internal static class FileCollector
{
    /// <summary>The refusals that concern one file. After a file that is too large, a smaller one may fit.</summary>
    private static readonly HashSet<string> RefusalsOfOneFile =
    [
        ErrorReason.StorageQuotaExceeded.Name, ErrorReason.DiskFull.Name, ErrorReason.InvalidArgument.Name,
        ContentClient.ContentWrong, ContentClient.FileChanged,
    ];

    /// <summary>Pins each file that the operator does not yet keep for the person. It can be repeated.</summary>
    /// <param name="files">Each with the reason to pin it.</param>
    /// <param name="openCopy">Opens an intact copy to upload. If it returns null, the node looks for the file.</param>
    public static async Task<List<MissingFile>> CollectAsync(
        Terminal terminal,
        ContentClient content,
        IReadOnlyDictionary<Cid, string> files,
        Func<Cid, Stream?> openCopy,
        CancellationToken cancellationToken)
    {
        var pins = await ListPinsAsync(content, cancellationToken);
        var wanted = files.Keys.Where(cid => pins.GetValueOrDefault(cid) is not { Holders.Count: > 0 }).ToList();
        List<MissingFile> missing = [];
        string? quotaRefusal = null;
        await ProgressBars.RunAsync(terminal, async report =>
        {
            foreach (var (number, cid) in wanted.Index())
            {
                try
                {
                    var reason = pins.GetValueOrDefault(cid)?.Reason ?? files[cid];
                    await using var copy = openCopy(cid);
                    if (copy is null) await content.PinAsync(cid, reason, cancellationToken);
                    else await content.PutAsync(copy, $"{cid}", resume: true, reason, cancellationToken: cancellationToken);
                }
                catch (VivimException e) when (Explain(e) is { } problem)
                {
                    if (e.Reason == ErrorReason.StorageQuotaExceeded.Name) quotaRefusal = e.Message;
                    missing.Add(new MissingFile(cid, problem));
                }

                report("files", number + 1, wanted.Count);
            }

            return true;
        });
        if (quotaRefusal is not null) terminal.Warn($"not all your files fit: {quotaRefusal}");
        return missing;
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

    /// <summary>Says why one file cannot move. Returns null for a failure that the other files would meet too.</summary>
    public static string? Explain(VivimException failure) => failure.Reason switch
    {
        var reason when reason == ErrorReason.ContentUnknown.Name || reason == ErrorReason.ContentUnavailable.Name =>
            "there is no intact copy here, and no connected node has it",
        var reason when reason == ErrorReason.FileTakenDown.Name => "this operator has taken it down",
        var reason => RefusalsOfOneFile.Contains(reason) ? failure.Message : null,
    };

    /// <summary>Names each missing file with its post, and says how it may still come.</summary>
    public static void ShowMissing(Terminal terminal, PublishedFiles published, IReadOnlyList<MissingFile> missing)
    {
        if (missing.Count == 0) return;
        foreach (var file in missing) terminal.Remark($"Missing: {file.Describe(published)}");
        terminal.Warn(
            $"missing texts and files: {missing.Count}. Run 'vivim messages move' at your new operator on the machine "
            + "that has published them, or when a node that has them is back");
    }
}
