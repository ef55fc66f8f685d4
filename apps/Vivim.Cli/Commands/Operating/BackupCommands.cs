using System.CommandLine;
using System.Globalization;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim backup create|list|verify|restore</c>: the first asks a running node, the others need none.</summary>
internal static class BackupCommands
{
    private const string Worker = "backup";
    private const string Job = "create";

    private static readonly Argument<string> Backup = new("PATH")
    {
        Description = "The folder of one backup, or a directory of one node's backups for its newest",
    };

    private static readonly Option<bool> Quick = new("--quick")
    {
        Description = "Check hashes, databases and the state's root, but do not execute all blocks again",
    };

    private static readonly Option<FileInfo?> Trusted = GenesisCommand.Trusted();

    private static readonly Option<FileInfo?> Keys = new("--keys")
    {
        Description = "The file of 'vivim backup export-keys', which also has the genesis to trust",
        HelpName = "FILE",
    };

    private static readonly Option<bool> NoLog = new("--no-log")
    {
        Description = "Go back to the moment of the backup, and ignore the log of later changes that lies beside it",
    };

    private static readonly Option<string?> Network = new("--network")
    {
        Description = "Where a cluster's keys go: the folder that its nodes share",
        HelpName = "FOLDER",
    };

    public static Command Build(CommandRunner vivim) => new(
        "backup", "Backups of a node's chain, tables, files and keys, and the export of its keys")
    {
        Create(vivim),
        List(vivim),
        Verify(vivim),
        Restore(vivim),
        KeyExportCommands.BuildExport(vivim),
        KeyExportCommands.BuildRestore(vivim),
    };

    /// <summary>Whether a command line restores a backup. After Ctrl+C it needs time to delete its copy.</summary>
    public static bool Restores(ParseResult parsed) => parsed.CommandResult.Command.Options.Contains(Quick);

    private static Command Create(CommandRunner vivim)
    {
        var on = new Option<string?>("--on")
        {
            Description = "The name of the node to back up; not needed where only one makes backups",
            HelpName = "NAME",
        };
        var command = new Command("create", "Have a running node make a backup now and verify it by restoring (for operators)") { on };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenOperatorKey();
            using var client = context.ConnectAsOperator();
            var operation = client.OperateWorkers(key);
            var worker = context.Arguments.GetValue(on) is { } name
                ? $"{Worker}-{name}"
                : await OnlyWorkerAsync(operation, cancellationToken);
            await WorkerTask.RunAsync(operation, context.Terminal, worker, Job, "BACKUP_FAILED", cancellationToken, PrintCreated);
            return ExitCodes.Success;
        });
    }

    private static void PrintCreated(Page page, string outcome)
    {
        var parts = outcome.Split(BackupManifest.NotIncludedHeading, 2);
        page.Line($"{parts[0]}");
        if (parts is [_, var notIncluded]) page.Fields(ListOmissions(notIncluded));
    }

    private static IEnumerable<(string, object?)> ListOmissions(string notIncluded) =>
        notIncluded.Split("; ").Select((omission, i) => (i == 0 ? "not included" : "", (object?)omission));

    private static async Task<string> OnlyWorkerAsync(WorkerOperator operation, CancellationToken cancellationToken)
    {
        var workers = (await operation.ListAsync(cancellationToken)).Workers.Where(worker => worker.Type == Worker)
            .Select(worker => worker.WorkerId).ToList();
        return workers switch
        {
            [var only] => only,
            [] => throw new CommandFailedException(
                "BACKUP_OFF",
                "no node makes backups: start one again with --backups FOLDER, "
                + "or remove the empty setting vivim.workers.backup.directory"),
            _ => throw new CommandFailedException(
                "BACKUP_WHERE", $"name the node with --on: {string.Join(", ", workers.Select(worker => worker[(Worker.Length + 1)..]))}"),
        };
    }

    private static Command List(CommandRunner vivim)
    {
        var directory = new Argument<string>("DIRECTORY")
        {
            Description = "Where a node keeps its backups: its vivim.workers.backup.directory",
        };
        return vivim.Run(new Command("list", "List the whole backups in a directory, newest first") { directory }, (context, _) =>
        {
            var found = BackupFolder.List(context.Arguments.GetRequiredValue(directory));
            context.Terminal.Show(new { backups = found.Select(folder => View(folder.Manifest, folder.Path)).ToList() }, text => text.Table(
                ["height", "made at", "node", "chain", "bytes", "state root", "path"],
                found.Select(f => (string[])[
                    $"{f.Manifest.Height}", Time(f.Manifest.MadeAt), f.Manifest.Node, f.Manifest.ChainId,
                    f.Manifest.Size.ToString("N0", CultureInfo.InvariantCulture), Short(f.Manifest.StateRoot), f.Path])));
            return Task.FromResult(ExitCodes.Success);
        });
    }

    private static Command Verify(CommandRunner vivim)
    {
        var command = new Command("verify", "Restore a backup into a temporary folder, execute its chain again and compare the state")
        {
            Backup, Trusted, Quick, NoLog, CodeFile.Option, Keys, Passphrase.File, ScratchFolder.Option,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var trusted = ReadTrusted(context);
            var backup = OpenBackup(context);
            var keys = await OpenKeysAsync(context, backup, cancellationToken);
            return await UseAsync(context, backup, trusted ?? keys?.Genesis, Rehearse, null, cancellationToken);

            RestoredBackup Rehearse(BackupRestore restore, string path)
            {
                var scratch = ScratchFolder.Choose(context);
                var temporary = ScratchFolder.CreatePrivate(scratch);
                try
                {
                    return restore.Verify(path, temporary.FullName, cancellationToken);
                }
                catch (BackupException e) when (e.Problem == BackupProblem.NoSpace)
                {
                    throw ScratchFolder.Explain(e.Problem, scratch, e);
                }
                finally
                {
                    temporary.Delete(recursive: true);
                }
            }
        });
    }

    private static Command Restore(CommandRunner vivim)
    {
        var to = new Option<string>("--to")
        {
            Description = "The data folder to make; it must not exist yet, or be empty",
            HelpName = "FOLDER",
            Required = true,
        };
        var command = new Command("restore", "Restore a backup, verified, as the data folder of a node that is not running")
        {
            Backup, to, Trusted, Quick, NoLog, CodeFile.Option, Keys, Network, Passphrase.File,
        };
        command.Validators.Add(given =>
        {
            var hasKeys = given.GetResult(Keys) is not null || given.GetResult(CodeFile.Option) is not null;
            if (given.GetResult(Network) is not null && !hasKeys) given.AddError("--network needs --code FILE or --keys FILE");
        });
        return vivim.Run(command, (context, token) => RestoreAsync(context, context.Arguments.GetRequiredValue(to), token));
    }

    private static async Task<int> RestoreAsync(CommandContext context, string target, CancellationToken cancellationToken)
    {
        var network = context.Arguments.GetValue(Network);
        var trusted = ReadTrusted(context);
        var backup = OpenBackup(context);
        var keys = await OpenKeysAsync(context, backup, cancellationToken);
        if (keys is { IsShared: true } && network is null)
        {
            throw new CommandFailedException(
                "NETWORK_FOLDER_NEEDED", "these keys are from a cluster's shared folder: name that with --network FOLDER");
        }

        if (network is not null) keys?.RequireFits(network);
        await UseAsync(context, backup, trusted ?? keys?.Genesis, RestoreWithKeys, target, cancellationToken);
        NameNextSteps(context.Terminal, backup, keys, target, isCluster: network is not null);
        return ExitCodes.Success;

        RestoredBackup RestoreWithKeys(BackupRestore restore, string path) => restore.Restore(
            path,
            target,
            complete: folder =>
            {
                if (keys is null) return;

                var isApart = network is not null && Path.GetRelativePath(target, network) != ".";
                KeyExportCommands.WriteMissing(context.Terminal, keys, isApart ? network! : folder);
            },
            cancellationToken);
    }

    private static void NameNextSteps(Terminal terminal, BackupFolder backup, KeyArchive? keys, string target, bool isCluster)
    {
        var vivim = Environment.GetEnvironmentVariable("_VIVIM_COMMAND") ?? "vivim";
        terminal.Remark($"API keys stay locked until you run '{vivim} keys unlock NAME'.");
        if (keys is null && backup.HasKeys)
        {
            terminal.Remark($"The keys are still sealed. Run: {vivim} backup restore-keys {backup.Path} --code FILE --to {target}");
        }
        else if (keys is null)
        {
            terminal.Remark($"Put your copy of keys/ into {target}, or run: {vivim} backup restore-keys FILE --to {target}");
        }

        var settings = isCluster ? "--config FILE" : $"--data {target}";
        if (keys is { Validators.Count: 0 } or { Genesis.Work: not null })
        {
            terminal.Remark($"Next, start the node: {vivim} node {settings}");
            return;
        }

        terminal.Remark(
            $"A validator signs nothing without its signer row (docs/operations/backup.md). "
            + $"If {(isCluster ? "the database" : "signer.db")} is lost, or no node has the newer blocks, "
            + $"run next: {vivim} node init --recover-validator {settings}");
    }

    private static GenesisFile? ReadTrusted(CommandContext context) =>
        context.Arguments.GetValue(Trusted) is { } file ? GenesisCommand.Read(file) : null;

    private static BackupFolder OpenBackup(CommandContext context) =>
        BackupFolder.OpenOrNewest(context.Arguments.GetRequiredValue(Backup));

    /// <summary>Opens the backup's keys by their code, or the file of --keys, which it compares with the backup.</summary>
    private static async Task<KeyArchive?> OpenKeysAsync(
        CommandContext context, BackupFolder backup, CancellationToken cancellationToken)
    {
        var readsLog = !context.Arguments.GetValue(NoLog);
        if (context.Arguments.GetValue(Keys) is not { } file)
        {
            return await CodeFile.ReadAsync(context, cancellationToken) is { } code
                ? SealedKeys.OpenNewest(backup, code, readsLog, cancellationToken)
                : null;
        }

        var manifest = backup.Manifest;
        var keys = await KeyExportCommands.OpenAsync(context, file, cancellationToken);
        if (keys.Genesis.Hash.ToString() != manifest.GenesisHash)
        {
            throw new BackupException(
                BackupProblem.WrongNetwork,
                $"{file} has the keys of the chain {keys.Genesis.ChainId} with the genesis {keys.Genesis.Hash}, "
                + $"but the backup is of {manifest.ChainId} with {manifest.GenesisHash}");
        }

        foreach (var validator in manifest.Validators.Except(keys.Validators))
        {
            context.Terminal.Warn($"the backup's node ran the validator {validator}, which {file} lacks or marks as retired");
        }

        return keys;
    }

    private static async Task<int> UseAsync(
        CommandContext context,
        BackupFolder backup,
        GenesisFile? genesis,
        Func<BackupRestore, string, RestoredBackup> use,
        string? target,
        CancellationToken cancellationToken)
    {
        if (genesis is null) context.Terminal.Remark($"Using the backup's own genesis; to trust nobody, name one with --genesis FILE.");
        var path = backup.Path;
        var check = context.Arguments.GetValue(Quick) ? BackupCheck.Restore : BackupCheck.Chain;
        var replaysLog = !context.Arguments.GetValue(NoLog);
        var clock = System.Diagnostics.Stopwatch.StartNew();
        var found = await ProgressBars.RunAsync(context.Terminal, report => Task.Run(
            () => use(new BackupRestore(check, genesis, report.Invoke) { ReplaysLog = replaysLog }, path),
            cancellationToken));
        var (manifest, seconds) = (found.Manifest, Math.Round(clock.Elapsed.TotalSeconds, 3));
        var view = new
        {
            backup = View(manifest, path),
            restoredTo = target,
            genesisFrom = genesis is null ? "backup" : "file",
            executedBlocks = found.Executed,
            transactions = found.Transactions,
            stateKeys = found.StateKeys,
            log = found.Log is { } log
                ? new { height = log.Height, entries = log.Entries, until = log.UntilMs, problems = log.Problems }
                : null,
            filesMissing = found.FilesMissing,
            seconds,
        };
        (string, object?)[] fields =
        [
            ("backup", path), ("chain", manifest.ChainId), ("height", manifest.Height), ("block", manifest.BlockId),
            ("state root", $"{manifest.StateRoot} (the same)"),
            ("executed", check == BackupCheck.Chain ? $"{found.Executed} blocks, {found.Transactions} transactions" : "nothing, as asked"),
            ("state", $"{found.StateKeys} keys"), ("log", Describe(found.Log)), ("seconds", seconds),
            .. ListOmissions(manifest.NotIncluded),
        ];
        context.Terminal.Show(view, target is null ? fields : [.. fields, ("restored to", target)]);
        foreach (var problem in found.Log?.Problems ?? []) context.Terminal.Warn(problem);
        if (found.FilesMissing > 0)
        {
            context.Terminal.Warn($"{found.FilesMissing} stored files are missing: they were damaged, or not copied yet");
        }

        if (target is not null && found.Log is not { Problems: [] }) WarnOfLoss(context.Terminal);
        return ExitCodes.Success;
    }

    private static string Describe(ReplayedLog? log) =>
        log is null ? "none replayed" : $"{log.Entries} entries replayed, up to height {log.Height} and {Time(log.UntilMs)}";

    private static void WarnOfLoss(Terminal terminal) => terminal.Warn(
        "changes from after the backup are missing. Repeat your takedowns and removals of residents. "
        + "Ask people, and circles' admins first, to open their apps: until their devices have handed back what is newer, "
        + "a replaced key works and a removed member reads");

    private static string Short(string root) => root.Length > 12 ? root[..12] : root;

    private static object View(BackupManifest manifest, string path) => new
    {
        path,
        chainId = manifest.ChainId,
        genesisHash = manifest.GenesisHash,
        height = manifest.Height,
        blockId = manifest.BlockId,
        stateRoot = manifest.StateRoot,
        node = manifest.Node,
        madeAt = manifest.MadeAt,
        madeBy = manifest.MadeBy,
        validators = manifest.Validators,
        @operator = manifest.Operator,
        notIncluded = manifest.NotIncluded,
        bytes = manifest.Size,
        files = manifest.Files.Select(file => new { name = file.Name, size = file.Size, sha256 = file.Sha256 }).ToList(),
    };

    private static string Time(long milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
