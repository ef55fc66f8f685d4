using Vivim.Cli.Commands.Messages;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Copies what only a person's operator has into a folder. It changes nothing at that operator but for a sync.
/// </summary>
internal static class AccountExport
{
    public static async Task RunAsync(CommandContext context, AccountFolder folder, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
        using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
        folder.Begin();
        await TrySyncAsync(context.Terminal, replica, device, cancellationToken);
        var logs = replica.Export(device);
        var published = await PublishedFiles.ProveAsync(
            context.Client, device.Genesis, device.Person, [], cancellationToken);
        var content = context.Client.Content(key);
        var wanted = await ListPinsAsync(content, cancellationToken);
        foreach (var (cid, reason) in published.Files) wanted.TryAdd(cid, reason);

        List<ExportedFile> files = [];
        List<Cid> missing = [];
        await ProgressBars.RunAsync(context.Terminal, async report =>
        {
            foreach (var (cid, reason) in wanted)
            {
                var isStored = await TryDownloadAsync(content, folder, cid, cancellationToken);
                if (isStored) files.Add(new ExportedFile($"{cid}", reason, published.Files.ContainsKey(cid)));
                else missing.Add(cid);
                report("files", files.Count + missing.Count, wanted.Count);
            }

            return true;
        });

        var preferences = await context.Client.Feeds(key).PreferencesAsync(cancellationToken);
        var manifest = new AccountManifest(
            AccountManifest.CurrentFormat,
            $"{device.Person}",
            $"{device.Genesis.Hash}",
            [.. published.Posts.Select(id => $"{id}")],
            files,
            [.. preferences.Select(one => new ExportedPreference(one.Kind, one.Name, one.Value))],
            $"{Hash256.Of(logs)}");
        folder.Complete(manifest, logs);
        new MovedAccount(published.Posts.Count, files.Count, preferences.Count, replica.ReadStatus(), missing)
            .Show(context.Terminal);
    }

    /// <summary>An operator that no longer takes a person's changes must not keep them from leaving.</summary>
    private static async Task TrySyncAsync(
        Terminal terminal, Replica replica, MessageDevice device, CancellationToken cancellationToken)
    {
        try
        {
            var report = await replica.SyncAsync(device, cancellationToken);
            SyncCommands.Warn(terminal, report, replica.ReadStatus());
        }
        catch (VivimException e) when (!e.IsTransient)
        {
            terminal.Warn($"the export has only this device's copy of your logs, since the sync has failed: {e.Message}");
        }
    }

    private static async Task<Dictionary<Cid, string>> ListPinsAsync(
        ContentClient content, CancellationToken cancellationToken)
    {
        Dictionary<Cid, string> reasons = [];
        var pages = new PageTokens("pins");
        do
        {
            var page = await content.ListPinsAsync(pageToken: pages.Token, cancellationToken: cancellationToken);
            foreach (var pin in page.Pins) reasons[Cid.Parse(pin.Cid)] = pin.Reason;
            pages.MoveTo(page.NextPageToken);
        }
        while (pages.HasMore);
        return reasons;
    }

    /// <returns>False if the operator cannot deliver the file.</returns>
    private static async Task<bool> TryDownloadAsync(
        ContentClient content, AccountFolder folder, Cid cid, CancellationToken cancellationToken)
    {
        if (folder.IsIntact(cid)) return true;
        try
        {
            await OutputFile.ResumeAsync(
                folder.FileOf(cid), "export", file => content.GetAsync(cid, file, cancellationToken: cancellationToken));
            return true;
        }
        catch (VivimException e) when (e.Reason == ErrorReason.ContentUnknown.Name
            || e.Reason == ErrorReason.ContentUnavailable.Name)
        {
            return false;
        }
    }
}
