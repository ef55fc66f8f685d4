using System.CommandLine;
using Vivim.Protocol.Input;
using Vivim.Storage.Backups;

namespace Vivim.Cli.Commands;

/// <summary>The folder in which a verification keeps what does not fit into memory.</summary>
internal static class ScratchFolder
{
    /// <summary>Unlike /tmp, it is on a disk by convention.</summary>
    private const string LargeTemporaries = "/var/tmp";

    public static readonly Option<string?> Option = new("--scratch")
    {
        Description = "Where to keep the large temporary files (default: TMPDIR, or else /var/tmp)",
        HelpName = "FOLDER",
    };

    /// <summary>Returns the folder that the user has named, or else the default.</summary>
    /// <exception cref="BackupException">The named folder does not exist.</exception>
    public static string Choose(CommandContext context)
    {
        if (context.Arguments.GetValue(Option) is { } named)
        {
            return Directory.Exists(named)
                ? named
                : throw new BackupException(BackupProblem.FolderUnusable, $"--scratch names {named}, which is no folder");
        }

        return EnvironmentText.Read("TMPDIR")
            ?? (!OperatingSystem.IsWindows() && IsWritable(LargeTemporaries) ? LargeTemporaries : Path.GetTempPath());
    }

    /// <summary>Creates a new folder inside one, which only this user can enter.</summary>
    /// <exception cref="BackupException">It cannot be created.</exception>
    public static DirectoryInfo CreatePrivate(string parent)
    {
        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var path = Path.Combine(parent, $"vivim-verify-{Guid.NewGuid():n}");
        try
        {
            return OperatingSystem.IsWindows() ? Directory.CreateDirectory(path) : Directory.CreateDirectory(path, ownerOnly);
        }
        catch (Exception e) when (DiskFailure.Classify(e) is { } problem)
        {
            throw Explain(problem, parent, e);
        }
    }

    /// <summary>Describes a failure of the folder's disk, and its remedy.</summary>
    public static BackupException Explain(BackupProblem problem, string folder, Exception failure)
    {
        var cause = problem == BackupProblem.NoSpace ? "its disk is full" : failure.Message.TrimEnd('.');
        return new BackupException(
            problem, $"the scratch folder {folder} cannot be used: {cause}; name another with --scratch FOLDER", failure);
    }

    /// <summary>A container may have a read-only root, and only /tmp to write to.</summary>
    private static bool IsWritable(string folder)
    {
        try
        {
            File.Create(Path.Combine(folder, $"vivim-{Guid.NewGuid():n}"), bufferSize: 1, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
