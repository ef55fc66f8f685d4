using System.CommandLine;
using System.Globalization;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Storage.Backups;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim backup create|list|verify|restore</c>: the first asks a running node, the others need none.</summary>
internal static class BackupCommands
{
    private const string Worker = "backup";
    private const string Job = "create";

    private static readonly Argument<string> Backup = new("PATH")
    {
        Description = "The folder of one backup, as 'vivim backup list' prints it",
    };

    private static readonly Option<bool> Quick = new("--quick")
    {
        Description = "Check hashes, databases and the state's root, but do not execute all blocks again",
    };

    public static Command Build(CommandRunner vivim) => new(
        "backup", "Backups of a node's chain, files, sealed API keys and notes; never of private keys or signers' rows")
    {
        Create(vivim),
        List(vivim),
        Verify(vivim),
        Restore(vivim),
    };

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
                "BACKUP_OFF", "no node makes backups: set vivim.workers.backup.directory in the settings of one and start it again"),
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
            var found = Guarded(() => BackupFolder.List(context.Arguments.GetRequiredValue(directory)));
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
        var trusted = GenesisCommand.Trusted();
        var command = new Command("verify", "Restore a backup into a temporary folder, execute its chain again and compare the state")
        {
            Backup, trusted, Quick,
        };
        return vivim.Run(command, (context, cancellationToken) =>
            UseAsync(context, trusted, (restore, path) =>
            {
                var temporary = Directory.CreateTempSubdirectory("vivim-verify-");
                try
                {
                    return restore.Verify(path, temporary.FullName, cancellationToken);
                }
                finally
                {
                    temporary.Delete(recursive: true);
                }
            }, null, cancellationToken));
    }

    private static Command Restore(CommandRunner vivim)
    {
        var trusted = GenesisCommand.Trusted();
        var to = new Option<string>("--to")
        {
            Description = "The data folder to make; it must not exist yet, or be empty",
            HelpName = "FOLDER",
            Required = true,
        };
        var command = new Command("restore", "Restore a backup, verified, as the data folder of a node that is not running")
        {
            Backup, to, trusted, Quick,
        };
        return vivim.Run(command, (context, cancellationToken) =>
        {
            var target = context.Arguments.GetRequiredValue(to);
            return UseAsync(
                context, trusted, (restore, path) => restore.Restore(path, target, cancellationToken), target, cancellationToken);
        });
    }

    private static async Task<int> UseAsync(
        CommandContext context,
        Option<FileInfo?> trusted,
        Func<BackupRestore, string, RestoredBackup> use,
        string? target,
        CancellationToken cancellationToken)
    {
        var genesis = context.Arguments.GetValue(trusted) is { } file ? GenesisCommand.Read(file) : null;
        if (genesis is null) context.Terminal.Remark($"Using the backup's own genesis; to trust nobody, name one with --genesis FILE.");
        var (path, check) =
            (context.Arguments.GetRequiredValue(Backup), context.Arguments.GetValue(Quick) ? BackupCheck.Restore : BackupCheck.Chain);
        var clock = System.Diagnostics.Stopwatch.StartNew();
        var found = await ProgressBars.RunAsync(context.Terminal, report => Task.Run(
            () => Guarded(() => use(new BackupRestore(check, genesis, (done, of) => report("blocks", (long)done, (long)of)), path)),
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
            seconds,
        };
        (string, object?)[] fields =
        [
            ("backup", path), ("chain", manifest.ChainId), ("height", manifest.Height), ("block", manifest.BlockId),
            ("state root", $"{manifest.StateRoot} (the same)"),
            ("executed", check == BackupCheck.Chain ? $"{found.Executed} blocks, {found.Transactions} transactions" : "nothing, as asked"),
            ("state", $"{found.StateKeys} keys"), ("seconds", seconds),
            .. ListOmissions(manifest.NotIncluded),
        ];
        context.Terminal.Show(view, target is null ? fields : [.. fields, ("restored to", target)]);
        if (target is not null)
            context.Terminal.Remark(
                $"Put your copy of keys/ into {target}. API keys stay locked until you run 'vivim keys unlock NAME'. "
                + $"Ask people, and circles' admins first, to open their messages: their devices hand back what is newer, "
                + $"and until then a removed member can read. "
                + $"The node started with this folder signs nothing with a key that has no signer row: "
                + $"see docs/operations/backup.md.");
        return ExitCodes.Success;
    }

    private static string Short(string root) => root.Length > 12 ? root[..12] : root;

    private static T Guarded<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (BackupException e)
        {
            throw new CommandFailedException(UpperSnakeCase.Of(e.Problem.ToString()), e.Message, e);
        }
    }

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
