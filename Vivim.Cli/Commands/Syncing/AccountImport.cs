using Vivim.Cli.Commands.Messages;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Brings an exported account to the called operator. It checks the whole folder before it sends anything, and moves the
/// mailbox only once the files are there. It can be repeated after an interruption.
/// </summary>
internal static class AccountImport
{
    public static async Task RunAsync(CommandContext context, AccountFolder folder, CancellationToken cancellationToken)
    {
        var manifest = folder.ReadManifest();
        using var key = context.OpenKey();
        using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
        var logs = ReadLogs(folder, manifest, device);
        var identity = await context.Client.GetIdentityAsync(device.Person, cancellationToken);
        if (identity.SigningKey != $"{Did.OfKey(key.PublicKey)}")
        {
            throw new CommandFailedException("SIGNER_NOT_AUTHORIZED", "only your signing key can move your account");
        }

        var published = await PublishedFiles.ProveAsync(
            context, device.Genesis, device.Person, manifest.Posts.Select(Hash256.FromHex), onlyReads: false, cancellationToken);
        var files = ChooseFiles(folder, manifest, published);

        var content = context.Client.Content(key);
        foreach (var refused in await UploadAsync(context, content, folder, files, cancellationToken))
        {
            files.Remove(refused);
            context.Terminal.Warn($"{refused} is left out, because this operator has taken it down");
        }

        var missing = await FileCollector.CollectAsync(context.Terminal, content, published, cancellationToken);
        var feeds = context.Client.Feeds(key);
        foreach (var preference in manifest.Preferences)
        {
            await feeds.PreferAsync(preference.Kind, preference.Name, preference.Value, cancellationToken);
        }

        using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
        var report = await replica.ImportAsync(device, logs, cancellationToken);
        await new PreferenceCopy(context, key).SyncAsync(cancellationToken);
        var status = replica.ReadStatus();
        var stored = published.Files.Keys.Union(files.Keys).Except(missing).Count();
        new MovedAccount(published, stored, manifest.Preferences.Count, status, missing).Show(context.Terminal);
        if (!logs.HasKeys && status.Locked > 0)
        {
            context.Terminal.Warn("another key has made this export: to open all changes, import it with that key too");
        }

        SyncCommands.Warn(context.Terminal, report, status);
        context.Terminal.Remark($"Your mailbox is at this operator now. Point your other devices to it.");
    }

    private static LogExport ReadLogs(AccountFolder folder, AccountManifest manifest, MessageDevice device)
    {
        if (manifest.Genesis != $"{device.Genesis.Hash}")
        {
            throw AccountFolder.Invalid($"the export is of the genesis {manifest.Genesis}, and this node has another");
        }

        if (manifest.Person != $"{device.Person}")
        {
            throw AccountFolder.Invalid($"the export is of {manifest.Person}, and this key is of {device.Person}");
        }

        try
        {
            return LogExport.Read(folder.ReadLogs(manifest), device);
        }
        catch (MalformedException e)
        {
            throw AccountFolder.Invalid($"logs.bin is refused: {e.Message}");
        }
    }

    /// <summary>
    /// Leaves out the files of the posts that have been deleted since the export.
    /// </summary>
    private static Dictionary<Cid, string> ChooseFiles(
        AccountFolder folder, AccountManifest manifest, PublishedFiles published)
    {
        Dictionary<Cid, string> chosen = [];
        foreach (var file in manifest.Files)
        {
            var cid = Cid.Parse(file.Cid);
            if (file is { IsPublished: true, Reason: PostFiles.PinReason } && !published.Files.ContainsKey(cid)) continue;
            chosen[cid] = folder.IsIntact(cid)
                ? file.Reason
                : throw AccountFolder.Invalid($"{folder.FileOf(cid)} is missing or damaged, so nothing is imported");
        }

        return chosen;
    }

    /// <returns>The files that this operator has taken down.</returns>
    private static Task<List<Cid>> UploadAsync(
        CommandContext context,
        ContentClient content,
        AccountFolder folder,
        Dictionary<Cid, string> files,
        CancellationToken cancellationToken) =>
        ProgressBars.RunAsync(context.Terminal, async report =>
        {
            List<Cid> refused = [];
            foreach (var (number, (cid, reason)) in files.Index())
            {
                try
                {
                    await FileCollector.PinAsync(content, cid, folder.FileOf(cid).FullName, reason, cancellationToken);
                }
                catch (VivimException e) when (e.Reason == ErrorReason.FileTakenDown.Name)
                {
                    refused.Add(cid);
                }

                report("files", number + 1, files.Count);
            }

            return refused;
        });
}
