using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Input;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim backup export-keys|restore-keys</c>: a node's secrets in one file, under a passphrase.</summary>
internal static class KeyExportCommands
{
    private static readonly Argument<FileInfo> KeyFile = new("FILE") { Description = "The file of exported keys" };

    private static readonly Option<string?> Data = new("--data")
    {
        Description = "The node's data folder; without --network it defaults to VIVIM_DATA, or else ./data",
        HelpName = "FOLDER",
    };

    private static readonly Option<string?> Network = new("--network")
    {
        Description = "The folder that a cluster's nodes share; by default the one that the node of --data uses",
        HelpName = "FOLDER",
    };

    public static Command BuildExport(CommandRunner vivim) => vivim.Run(
        new Command("export-keys", "Write a node's keys, genesis and peers to a new file, under a passphrase")
        {
            KeyFile, Data, Network, Passphrase.File,
        },
        ExportAsync);

    public static Command BuildRestore(CommandRunner vivim)
    {
        var to = new Option<string>("--to")
        {
            Description = "A cluster's shared folder, or the data folder of a node on its own",
            HelpName = "FOLDER",
            Required = true,
        };
        var source = new Argument<string>("FILE") { Description = "The file of exported keys, or with --code a backup" };
        var command = new Command("restore-keys", "Put back the keys that a folder lacks, and nothing else")
        {
            source, to, Passphrase.File, CodeFile.Option,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var target = context.Arguments.GetRequiredValue(to);
            var path = context.Arguments.GetRequiredValue(source);
            var keys = await CodeFile.ReadAsync(context, cancellationToken) is { } code
                ? SealedKeys.OpenNewest(BackupFolder.OpenOrNewest(path), code, readsLog: true, cancellationToken)
                : await OpenAsync(context, new FileInfo(path), cancellationToken);
            var written = WriteMissing(context.Terminal, keys, target);
            context.Terminal.Show(
                new { restoredTo = target, chainId = keys.Genesis.ChainId, files = written },
                ("restored to", target),
                ("chain", keys.Genesis.ChainId),
                ("written", written.Count > 0 ? written : "nothing: no file was missing"));
            return ExitCodes.Success;
        });
    }

    /// <summary>Reads a file of exported keys, and asks for the passphrase only if the file is whole.</summary>
    public static async Task<KeyArchive> OpenAsync(CommandContext context, FileInfo file, CancellationToken cancellationToken)
    {
        var sealedKeys = SealedKeys.Read(file.ToString());
        return sealedKeys.Open(await Passphrase.ReadAsync(context, $"Passphrase of {file}", cancellationToken));
    }

    /// <summary>Fills a folder, and warns of the files that have changed there since the export.</summary>
    public static IReadOnlyList<string> WriteMissing(Terminal terminal, KeyArchive keys, string target)
    {
        var written = keys.WriteMissing(target);
        foreach (var name in keys.ListChanged(target))
        {
            terminal.Warn($"{Path.Combine(target, name)} differs from the exported one, and stays as it is");
        }

        return written;
    }

    private static async Task<int> ExportAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var file = context.Arguments.GetRequiredValue(KeyFile);
        OutputFile.RequireNew(file);
        if (file.Directory is { Exists: false } parent) throw new DirectoryNotFoundException($"there is no folder {parent}");

        var network = context.Arguments.GetValue(Network);
        var data = context.Arguments.GetValue(Data) ?? (network is null ? FindDefaultData() : null);
        if (data is not null && !Directory.Exists(data))
        {
            throw new DirectoryNotFoundException($"there is no folder {data}: name the node's data folder with --data");
        }

        var places = data is null ? null : KeyPlaces.Read(data);
        var keys = KeyArchive.Collect(network ?? places?.Network ?? data!, data, places);
        var passphrase = await Passphrase.ChooseAsync(context, cancellationToken);
        DurableFile.Create(file.ToString(), SealedKeys.Seal(keys, passphrase), KeyStore.OwnerOnly);

        context.Terminal.Show(
            new { file = file.FullName, chainId = keys.Genesis.ChainId, validators = keys.Validators, files = keys.Names },
            ("file", file.FullName),
            ("chain", keys.Genesis.ChainId),
            ("holds", keys.Names));
        foreach (var omission in ListOmissions(keys, places)) context.Terminal.Warn(omission);
        context.Terminal.Remark($"Keep the file and its passphrase away from this machine. Export again when a key changes.");
        return ExitCodes.Success;
    }

    private static string FindDefaultData() => EnvironmentText.Read("VIVIM_DATA") ?? "data";

    private static IEnumerable<string> ListOmissions(KeyArchive keys, KeyPlaces? places)
    {
        if (!keys.Names.Contains("keys/master.key") && places?.Elsewhere.ContainsKey("vivim.ai.master-key") != true)
        {
            yield return "the folder has no keys/master.key: export again after the first API key, agent or grant has made it";
        }

        if (places is null)
        {
            var peerKeys = keys.IsShared ? ", and the peer keys in the nodes' own folders" : "";
            yield return $"the file lacks any secret that a setting or a variable provides{peerKeys}: "
                + "to have that checked, give the --data of a node that has run with this release";
            yield break;
        }

        foreach (var (setting, source) in places.Elsewhere)
        {
            yield return $"the node takes {setting} from {source}: keep that secret yourself";
        }
    }
}
