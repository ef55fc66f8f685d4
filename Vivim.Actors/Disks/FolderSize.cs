namespace Vivim.Actors.Disks;

/// <summary>Adds up the lengths of files that may come and go meanwhile. It follows no link below a path.</summary>
public static class FolderSize
{
    private static readonly EnumerationOptions Options = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Measures a file, or all in a folder. A missing one has no bytes.</summary>
    /// <param name="excluded">Full paths to leave out.</param>
    public static long Measure(string path, IReadOnlySet<string>? excluded = null) =>
        Measure(Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path), excluded);

    /// <summary>Lists the paths in a folder. A missing or closed one has none.</summary>
    public static string[] ListEntries(string folder) =>
        Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder, "*", Options) : [];

    private static long Measure(FileSystemInfo entry, IReadOnlySet<string>? excluded)
    {
        if (excluded?.Contains(entry.FullName) == true) return 0;
        try
        {
            return entry switch
            {
                DirectoryInfo folder => folder.EnumerateFileSystemInfos("*", Options).Sum(child => Measure(child, excluded)),
                FileInfo { Exists: true } file => file.Length,
                _ => 0,
            };
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return 0;
        }
    }
}
