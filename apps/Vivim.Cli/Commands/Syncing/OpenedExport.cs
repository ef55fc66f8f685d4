using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Devices.Replicas;
using Vivim.Devices.Transfer;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>
/// The parts of an export that are intact and the person's. Each is verified by itself, so a bad one costs only what it
/// holds. Opening changes nothing.
/// </summary>
internal sealed class OpenedExport
{
    private const int MaxManifestBytes = 256 << 20;
    private const int MaxPartBytes = 1_200 << 20;

    /// <summary>Whether one of the person's keys has signed some part.</summary>
    private bool isSigned;

    private OpenedExport()
    {
    }

    public AccountManifest? Manifest { get; private set; }

    public LogExport? Logs { get; private set; }

    public ExportedHistory? History { get; private set; }

    /// <summary>Says what each unusable part has cost, and why.</summary>
    public List<string> Lacks { get; } = [];

    /// <param name="recoveryKey">Opens a history that is older than the device's key.</param>
    /// <exception cref="CommandFailedException">EXPORT_INVALID: nothing shows that the export is the person's.</exception>
    public static async Task<OpenedExport> OpenAsync(
        ExportSource source, MessageDevice device, SigningKey? recoveryKey, CancellationToken cancellationToken)
    {
        var export = new OpenedExport();
        export.ReadManifest(source, device);
        export.ReadLogs(source, device);
        await export.ReadHistoryAsync(source, device, recoveryKey, cancellationToken);
        return export.Manifest is not null || export.isSigned
            ? export
            : throw AccountFolder.Invalid($"nothing shows that this export is yours. It lacks {export.Lacks[0]}");
    }

    private static bool IsBadPart(Exception failure) => ExportSource.IsBadFile(failure) || failure is MalformedException;

    private void ReadManifest(ExportSource source, MessageDevice device)
    {
        try
        {
            Manifest = AccountManifest.Parse(StrictText.Decode(source.Read(AccountFolder.Manifest, MaxManifestBytes)));
        }
        catch (Exception e) when (IsBadPart(e))
        {
            Lacks.Add($"the list of your pins, since {AccountFolder.Manifest} cannot be used: {e.Message}");
            return;
        }

        if (Manifest.Genesis != $"{device.Genesis.Hash}")
        {
            throw AccountFolder.Invalid($"the export is of the genesis {Manifest.Genesis}, and this node has another");
        }

        if (Manifest.Person != $"{device.Person}")
        {
            throw AccountFolder.Invalid($"the export is of {Manifest.Person}, and this key is of {device.Person}");
        }
    }

    private void ReadLogs(ExportSource source, MessageDevice device)
    {
        try
        {
            var bytes = source.Read(AccountFolder.Logs, MaxPartBytes);
            if (Manifest is not null && $"{Hash256.Of(bytes)}" != Manifest.Logs)
            {
                throw new MalformedException($"its hash is not the one in {AccountFolder.Manifest}");
            }

            Logs = LogExport.Read(bytes, device);
            isSigned |= Logs.Operations.Count > 0;
        }
        catch (Exception e) when (IsBadPart(e))
        {
            Lacks.Add($"the export's drafts, lists and bookmarks, since {AccountFolder.Logs} cannot be used: {e.Message}");
        }
    }

    private async Task ReadHistoryAsync(
        ExportSource source, MessageDevice device, SigningKey? recoveryKey, CancellationToken cancellationToken)
    {
        const string Content = "the export's messages and circles, and the keys of its drafts";
        try
        {
            var file = source.Read(AccountFolder.History, MaxPartBytes);
            History = await device.OpenHistoryAsync(file, recoveryKey, cancellationToken);
            isSigned = true;
            if (History is not null) return;
            Lacks.Add($"{Content}: repeat this with --recovery and the code that you had when you made it");
        }
        catch (FileNotFoundException) when (Logs is { HasKeyBox: true })
        {
            // The command line of 0.2.0 has exported no history, and has put the keys into the logs.
        }
        catch (Exception e) when (IsBadPart(e))
        {
            Lacks.Add($"{Content}, since {AccountFolder.History} cannot be used: {e.Message}");
        }
    }
}
