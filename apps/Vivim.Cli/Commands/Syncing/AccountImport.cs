using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// Brings an exported account to the called operator, and lists what it could not bring. It moves the mailbox only once
/// the files are there. It can be repeated.
/// </summary>
internal static class AccountImport
{
    /// <param name="recoveryKey">Opens an export that is older than the signing key.</param>
    public static async Task RunAsync(
        CommandContext context, ExportSource source, SigningKey? recoveryKey, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
        var export = await OpenedExport.OpenAsync(source, device, recoveryKey, cancellationToken);
        await RequireSigningKeyAsync(context, device, cancellationToken);

        var known = export.Manifest?.Posts.Select(Hash256.FromHex) ?? [];
        var published = await PublishedFiles.ProveAsync(
            context, device.Genesis, device.Person, known, onlyReads: false, cancellationToken);
        export.Lacks.AddRange(published.Unknown.Select(
            id => $"the post {id}, which this node's chain does not have: repeat this if the node is catching up"));
        var files = ChooseFiles(export.Manifest, published);
        var missing = await FileCollector.CollectAsync(
            context.Terminal,
            context.Client.Content(key),
            files,
            cid => source.TryOpen(cid) ?? published.Copies.TryOpen(cid),
            cancellationToken);

        // Blocks come before the device reads, so that it confirms nothing to a blocked person.
        var preferences = new PreferenceCopy(context, key);
        var imported = ChoosePreferences(export);
        await preferences.RestoreAsync(imported, cancellationToken);
        if (export.History is { } history) context.Terminal.ShowWarnings(await device.AdoptAsync(history, cancellationToken));

        using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
        var archiveKeys = export.History?.ArchiveKeys ?? export.Logs?.Keys ?? [];
        var report = await replica.ImportAsync(device, export.Logs?.Operations ?? [], archiveKeys, cancellationToken);
        await preferences.SyncAsync(cancellationToken);
        var status = replica.ReadStatus();
        if (export.Logs is { HasKeyBox: true, Keys: null } && status.Locked > 0)
        {
            export.Lacks.Add("the keys of some drafts, since another key has made this export; see: vivim messages restore --help");
        }

        var present = imported.Count(preference => preference.Value.Length > 0);
        new MovedAccount(published, files.Count - missing.Count, present, export.History, status, missing, export.Lacks)
            .Show(context.Terminal);
        SyncCommands.Warn(context.Terminal, report, status);
        context.Terminal.Remark($"Your mailbox is at this operator now. Point your other devices to it.");
    }

    private static async Task RequireSigningKeyAsync(
        CommandContext context, MessageDevice device, CancellationToken cancellationToken)
    {
        var identity = await context.Client.GetIdentityAsync(device.Person, cancellationToken);
        if (identity.SigningKey != $"{Did.OfKey(device.Options.Key.PublicKey)}")
        {
            throw new CommandFailedException("SIGNER_NOT_AUTHORIZED", "only your signing key can move your account");
        }
    }

    /// <summary>Adds the export's pins to the published files, without those that have been deleted or replaced since.</summary>
    private static Dictionary<Cid, string> ChooseFiles(AccountManifest? manifest, PublishedFiles published)
    {
        Dictionary<Cid, string> chosen = new(published.Files);
        foreach (var file in manifest?.Files ?? [])
        {
            // An export of 0.2.0 has the former profiles too, as unpublished files.
            var followsChain = file is { Reason: PostFiles.ProfilePinReason } or { Reason: PostFiles.PinReason, IsPublished: true };
            if (!followsChain) chosen[Cid.Parse(file.Cid)] = file.Reason;
        }

        return chosen;
    }

    /// <summary>The history has each preference's time, so that an old export undoes no later change.</summary>
    private static List<V1.Preference> ChoosePreferences(OpenedExport export)
    {
        // If the times are locked or lost, the earliest time lets a preference only fill a gap. 0 counts as now.
        var changedMs = export is { History: null, Logs: not { HasKeyBox: true } } ? 1 : 0;
        var untimed = (export.Manifest?.Preferences ?? [])
            .Select(one => new V1.Preference { Kind = one.Kind, Name = one.Name, Value = one.Value, ChangedMs = changedMs });
        return [.. (export.History?.Preferences ?? []).UnionBy(untimed, PreferenceCopy.KeyOf)];
    }
}
