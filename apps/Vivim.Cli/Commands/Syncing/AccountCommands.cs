using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;
using Vivim.Devices.Transfer;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>What an export or an import has moved.</summary>
/// <param name="Published">What the chain proves.</param>
/// <param name="History">Null if an import has found none.</param>
/// <param name="Missing">The files that should have moved, and were not to be had.</param>
/// <param name="Lacks">What else has not moved, and why.</param>
internal sealed record MovedAccount(
    PublishedFiles Published,
    int Files,
    int Preferences,
    ExportedHistory? History,
    ReplicaStatus Logs,
    IReadOnlyList<MissingFile> Missing,
    IReadOnlyList<string> Lacks)
{
    public void Show(Terminal terminal)
    {
        var posts = Published.Posts.Count;
        var messages = History?.CountMessages() ?? 0;
        var missing = Missing.Select(file => $"{file.Cid}").ToList();
        terminal.Show(
            new { posts, Files, Preferences, messages, Logs.Operations, digest = $"{Logs.Digest}", missing, Lacks },
            ("proven posts", posts), ("files", Files), ("preferences", Preferences), ("messages", messages),
            ("changes", Logs.Operations), ("digest", Logs.Digest));
        foreach (var lack in Lacks) terminal.Warn($"it lacks {lack}");
        FileCollector.ShowMissing(terminal, Published, Missing);
    }
}

/// <summary><c>vivim account export|import|delete</c>.</summary>
internal static class AccountCommands
{
    public static Command Build(CommandRunner vivim) => new("account", "Keep a copy, move to another operator, or leave")
    {
        Export(vivim),
        Import(vivim),
        AccountDeletion.Build(vivim),
    };

    private static Command Export(CommandRunner vivim)
    {
        var folder = new Argument<DirectoryInfo>("FOLDER") { Description = "The folder of the export" };
        var withPrivate = new Option<bool>("--private") { Description = "Also write your messages and notes unencrypted" };
        var command = new Command("export", "Copy your account into a new folder, to read in a browser or to import")
        {
            folder, withPrivate,
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var target = new AccountFolder(context.Arguments.GetRequiredValue(folder));
            await AccountExport.RunAsync(context, target, context.Arguments.GetValue(withPrivate), cancellationToken);
            return ExitCodes.Success;
        });
    }

    private static Command Import(CommandRunner vivim)
    {
        var folder = new Argument<DirectoryInfo>("FOLDER") { Description = "The folder of the export, or its zip file" };
        var code = new Option<FileInfo?>("--recovery")
        {
            Description = "A file that holds your recovery code, if your key is newer than the export",
            HelpName = "FILE",
        };
        var command = new Command("import", "Check an export against the chain, and move it to this operator") { folder, code };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var path = Path.TrimEndingDirectorySeparator(context.Arguments.GetRequiredValue(folder).FullName);
            using var source = new ExportSource(path);
            using var recoveryKey = context.Arguments.GetValue(code) is { } file ? RecoveryFile.Read(file).RotationKey() : null;
            await AccountImport.RunAsync(context, source, recoveryKey, cancellationToken);
            return ExitCodes.Success;
        });
    }
}
