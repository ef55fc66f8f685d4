using Vivim.Cli.Commands.Moderating;
using Vivim.Cli.Commands.Syncing.Copying;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Storage.Content;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Copies an account into a folder, for a person to read and for an import. It changes nothing at the operator but for a sync.
/// </summary>
internal sealed class AccountExport(CommandContext context, AccountFolder folder, MessageDevice device, Replica replica)
{
    /// <summary>Most files are texts, whose time goes into round trips and syncs.</summary>
    private const int FilesAtOnce = 8;

    private readonly ContentClient content = context.Client.Content(device.Options.Key);
    private readonly List<ExportedFile> files = [];
    private readonly List<MissingFile> missing = [];
    private readonly List<string> lacks = [];

    /// <param name="withPrivate">Whether to write messages and notes unencrypted too.</param>
    public static async Task RunAsync(
        CommandContext context, AccountFolder folder, bool withPrivate, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
        using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
        folder.Begin();
        var moved = await new AccountExport(context, folder, device, replica).WriteAsync(withPrivate, cancellationToken);
        moved.Show(context.Terminal);
        context.Terminal.Remark($"To read it, open {folder.IndexPath}");
        if (!withPrivate)
        {
            context.Terminal.Remark($"Its messages and drafts are encrypted. To read those too, export with --private.");
        }

        await TakedownCommands.RemarkOwnAsync(context, cancellationToken);
    }

    private async Task<MovedAccount> WriteAsync(bool withPrivate, CancellationToken cancellationToken)
    {
        await TrySyncAsync(cancellationToken);
        var logs = replica.Export(device.Person);
        var feeds = context.Client.Feeds(device.Options.Key);
        var changes = await feeds.ListPreferenceChangesAsync(cancellationToken);
        var history = await device.CollectHistoryAsync(changes.Preferences, cancellationToken);
        var messages = withPrivate ? new MessageCopier(device, history) : null;
        var published = await PublishedFiles.ProveAsync(
            context, device.Genesis, device.Person, [], onlyReads: true, cancellationToken);
        await StoreFilesAsync(published, messages?.ListFiles() ?? [], cancellationToken);
        folder.Write(await CopyAsync(published, messages, cancellationToken));

        var preferences = await feeds.PreferencesAsync(cancellationToken);
        var manifest = new AccountManifest(
            AccountManifest.CurrentFormat,
            $"{device.Person}",
            $"{device.Genesis.Hash}",
            [.. published.Posts.Select(post => $"{post.Id}")],
            files,
            [.. preferences.Select(one => new ExportedPreference(one.Kind, one.Name, one.Value))],
            $"{Hash256.Of(logs)}");
        folder.Complete(manifest, logs, await device.SealHistoryAsync(history, cancellationToken));
        return new MovedAccount(published, files.Count, preferences.Count, history, replica.ReadStatus(), missing, lacks);
    }

    /// <summary>An operator that no longer takes a person's changes must not keep them from leaving.</summary>
    private async Task TrySyncAsync(CancellationToken cancellationToken)
    {
        try
        {
            var report = await replica.SyncAsync(device, cancellationToken);
            SyncCommands.Warn(context.Terminal, report, replica.ReadStatus());
        }
        catch (VivimException e) when (!e.IsTransient)
        {
            lacks.Add($"the messages and drafts that this device does not have, since the sync has failed: {e.Message}");
        }

        if (device.History.IsArchiveLocked)
        {
            lacks.Add("the archived messages that this device has no key for; see: vivim messages restore --help");
        }
    }

    private async Task StoreFilesAsync(
        PublishedFiles published, IEnumerable<string> attachments, CancellationToken cancellationToken)
    {
        var pins = await FileCollector.ListPinsAsync(content, cancellationToken);
        var wanted = pins.ToDictionary(pin => pin.Key, pin => pin.Value.Reason);
        foreach (var (cid, reason) in published.Files) wanted.TryAdd(cid, reason);
        foreach (var cid in attachments) wanted.TryAdd(Cid.Parse(cid), ClaimTable.ReceivedReason);
        await ProgressBars.RunAsync(context.Terminal, async report =>
        {
            foreach (var batch in wanted.Chunk(FilesAtOnce))
            {
                var problems = await Task.WhenAll(batch.Select(file => Task.Run(() => TryStoreAsync(file.Key), cancellationToken)));
                foreach (var ((cid, reason), problem) in batch.Zip(problems))
                {
                    if (problem is null) files.Add(new ExportedFile($"{cid}", reason, published.Files.ContainsKey(cid)));
                    else missing.Add(problem);
                }

                report("files", files.Count + missing.Count, wanted.Count);
            }

            return true;
        });

        async Task<MissingFile?> TryStoreAsync(Cid cid)
        {
            try
            {
                await StoreAsync(cid, published, cancellationToken);
                return null;
            }
            catch (VivimException e) when (FileCollector.Explain(e) is { } problem)
            {
                return new MissingFile(cid, problem);
            }
        }
    }

    private async Task StoreAsync(Cid cid, PublishedFiles published, CancellationToken cancellationToken)
    {
        var target = folder.FileOf(cid);
        if (AccountFolder.IsIntact(target.FullName, cid)) return;

        // An interrupted export may have left a part of it.
        File.Delete(target.FullName);
        await using var copy = published.Documents.TryGetValue(cid, out var document)
            ? (Stream)new MemoryStream(document)
            : published.Copies.TryOpen(cid);
        if (copy is not null)
        {
            folder.Write($"{AccountFolder.Files}/{cid}", copy.CopyTo);
            return;
        }

        await OutputFile.ResumeAsync(target, "export", file => content.GetAsync(cid, file, cancellationToken: cancellationToken));
    }

    private async Task<AccountCopy> CopyAsync(
        PublishedFiles published, MessageCopier? messages, CancellationToken cancellationToken)
    {
        var names = new CopyNames();
        var people = new PersonNames(context.Client.People());
        var copier = new FileCopier(folder, files.Select(file => Cid.Parse(file.Cid)).ToHashSet(), names, lacks);
        var open = new PublicCopier(context.Client, device.Person, copier, people);
        var copy = new AccountCopy(
            AccountCopy.FormatTime(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()),
            await open.CopyPeopleAsync(published, cancellationToken),
            open.CopyPosts(published),
            Conversations: null,
            Notes: null,
            Lacks: []);
        if (messages is not null)
        {
            var notes = new NoteCopier(context.Client, device.Options.Key, lacks);
            var self = new CopiedPerson(copy.People.Profile.Did, copy.People.Profile.Name);
            var conversations = await messages.CopyAsync(copier, people, names, cancellationToken);
            conversations.AddRange(await notes.CopyThreadsAsync(self, names, cancellationToken));
            copy = copy with { Conversations = conversations, Notes = await notes.CopyNotesAsync(replica, cancellationToken) };
        }

        return copy with { Lacks = [.. lacks, .. missing.Select(file => file.Describe(published))] };
    }
}
