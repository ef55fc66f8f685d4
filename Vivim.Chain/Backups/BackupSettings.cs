using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Backups;

/// <summary>The node's backups.</summary>
/// <param name="CodeFile">Where a new backup code goes.</param>
/// <param name="Keep">How many of this node are kept.</param>
/// <param name="Check">How far each is verified after it was made.</param>
/// <param name="OldAfter">A newest backup older than this makes the worker's health degraded.</param>
internal sealed record BackupSettings(
    string Directory, string CodeFile, int Keep, BackupCheck Check, TimeSpan OldAfter, WorkerConfig Config, Schedule Schedule)
{
    private const string DataPlaceholder = "{data}";
    private const string CodeKey = "workers.backup.code-path";
    private const int MaxKeep = 10_000;

    /// <summary>Null where the directory is set to nothing: then there are none.</summary>
    /// <exception cref="SettingsException">A value is not possible.</exception>
    public static BackupSettings? From(SettingsReader reader)
    {
        var section = new WorkerSection(reader, BackupWorker.TypeName);
        var check = reader.OneOf("workers.backup.verify", "restore", "chain") == "chain" ? BackupCheck.Chain : BackupCheck.Restore;
        var settings = new BackupSettings(
            ReadPath(reader, "workers.backup.directory"),
            ReadPath(reader, CodeKey),
            (int)reader.Number("workers.backup.keep", 1, MaxKeep),
            check,
            reader.Duration("workers.backup.old-after", TimeSpan.FromSeconds(1), TimeSpan.FromDays(366)),
            section.ReadConfig(),
            section.ReadSchedule(BackupWorker.Create));
        if (settings.Directory.Length == 0) return null;
        if (settings.CodeFile.Length > 0 && !IsWithin(settings.CodeFile, settings.Directory)) return settings;
        throw reader.Wrong(CodeKey, reader.Text(CodeKey), "a file outside the backup directory");
    }

    private static string ReadPath(SettingsReader reader, string key)
    {
        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(reader.Text("data") is { Length: > 0 } given ? given : "."));
        var path = reader.Text(key).Replace(DataPlaceholder, data, StringComparison.Ordinal);
        return path.Length == 0 ? "" : Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
    }

    private static bool IsWithin(string file, string folder) =>
        file.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal);
}
