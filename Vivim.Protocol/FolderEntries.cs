namespace Vivim.Protocol;

/// <summary>Lists folders that people open and copy, without what their desktops leave there.</summary>
public static class FolderEntries
{
    private static readonly HashSet<string> DesktopNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ".DS_Store", ".localized", "Icon\r", ".fseventsd", ".Spotlight-V100", ".Trashes", "__MACOSX",
        "Thumbs.db", "desktop.ini", "$RECYCLE.BIN", "System Volume Information", ".directory", "@eaDir",
    };

    /// <summary>Lists the paths of the files and folders whose names match a pattern.</summary>
    public static IEnumerable<string> List(string folder, string pattern = "*") =>
        Directory.EnumerateFileSystemEntries(folder, pattern).Where(path => !IsOfDesktop(Path.GetFileName(path)));

    /// <summary>Whether a file manager or a download has made a file of this name.</summary>
    private static bool IsOfDesktop(string name) =>
        DesktopNames.Contains(name)
        // On a disk without extended attributes, macOS keeps those of NAME in ._NAME, and Windows under this suffix.
        || name.StartsWith("._", StringComparison.Ordinal)
        || name.EndsWith(":Zone.Identifier", StringComparison.Ordinal);
}
