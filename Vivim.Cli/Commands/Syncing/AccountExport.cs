using Vivim.Cli.Commands.Messages;
using Vivim.Cli.Commands.Moderating;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Content;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Copies what the chain lacks of an account into a folder. It changes nothing at the operator but for a sync.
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
            context, device.Genesis, device.Person, [], onlyReads: true, cancellationToken);
        var content = context.Client.Content(key);
        var pins = await FileCollector.ListPinsAsync(content, cancellationToken);
        var wanted = pins.ToDictionary(pin => pin.Key, pin => pin.Value.Reason);
        foreach (var (cid, reason) in published.Files) wanted.TryAdd(cid, reason);

        List<ExportedFile> files = [];
        List<Cid> missing = [];
        await ProgressBars.RunAsync(context.Terminal, async report =>
        {
            foreach (var (cid, reason) in wanted)
            {
                var isStored = await TryStoreAsync(content, published.Copies, folder, cid, cancellationToken);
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
        new MovedAccount(published, files.Count, preferences.Count, replica.ReadStatus(), missing)
            .Show(context.Terminal);
        await TakedownCommands.RemarkOwnAsync(context, cancellationToken);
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

    /// <returns>False if neither this machine nor the operator can deliver the file.</returns>
    private static async Task<bool> TryStoreAsync(
        ContentClient content, PublishedFolder copies, AccountFolder folder, Cid cid, CancellationToken cancellationToken)
    {
        if (folder.IsIntact(cid)) return true;
        if (copies.Find(cid) is { } copy)
        {
            File.Copy(copy, folder.FileOf(cid).FullName, overwrite: true);
            DurableFile.Sync(folder.FileOf(cid).FullName);
            return true;
        }

        try
        {
            await OutputFile.ResumeAsync(
                folder.FileOf(cid), "export", file => content.GetAsync(cid, file, cancellationToken: cancellationToken));
            return true;
        }
        catch (VivimException e) when (FileCollector.IsLacking(e))
        {
            return false;
        }
    }
}
