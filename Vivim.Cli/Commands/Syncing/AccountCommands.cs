using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;
using Vivim.Protocol.Content;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>What an export or an import has moved.</summary>
/// <param name="Published">What the chain proves.</param>
/// <param name="Missing">The files that should have moved, and were not to be had.</param>
internal sealed record MovedAccount(
    PublishedFiles Published, int Files, int Preferences, ReplicaStatus Logs, IReadOnlyList<Cid> Missing)
{
    public void Show(Terminal terminal)
    {
        var posts = Published.Posts.Count;
        var missing = Missing.Select(cid => $"{cid}").ToList();
        terminal.Show(
            new { posts, Files, Preferences, Logs.Operations, digest = $"{Logs.Digest}", missing },
            ("proven posts", posts), ("files", Files), ("preferences", Preferences), ("changes", Logs.Operations),
            ("digest", Logs.Digest));
        FileCollector.ShowMissing(terminal, Published, Missing);
    }
}

/// <summary><c>vivim account export|import|delete</c>.</summary>
internal static class AccountCommands
{
    public static Command Build(CommandRunner vivim) => new("account", "Move to another operator, or leave")
    {
        Move(vivim, "export", "Copy your texts, files, preferences and logs into a new folder", AccountExport.RunAsync),
        Move(vivim, "import", "Check an export against the chain, and move it to this operator", AccountImport.RunAsync),
        AccountDeletion.Build(vivim),
    };

    private static Command Move(
        CommandRunner vivim,
        string name,
        string description,
        Func<CommandContext, AccountFolder, CancellationToken, Task> move)
    {
        var folder = new Argument<DirectoryInfo>("FOLDER") { Description = "The folder of the export" };
        return vivim.Run(new Command(name, description) { folder }, async (context, cancellationToken) =>
        {
            await move(context, new AccountFolder(context.Arguments.GetRequiredValue(folder)), cancellationToken);
            return ExitCodes.Success;
        });
    }
}
