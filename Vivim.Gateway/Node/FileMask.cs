using System.Runtime.InteropServices;

namespace Vivim.Gateway.Node;

/// <summary>Who may open the files and folders that this process makes.</summary>
internal static partial class FileMask
{
    /// <summary>From now on nobody but the owner. Windows gives files the access that their folder has.</summary>
    public static void KeepToOwner()
    {
        const uint groupAndOthers = 0b111_111;
        if (!OperatingSystem.IsWindows()) _ = SetMask(groupAndOthers);
    }

    /// <summary>umask(2): the access that new files and folders are not given. It cannot fail.</summary>
    /// <returns>The mask before.</returns>
    [LibraryImport("libc", EntryPoint = "umask")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial uint SetMask(uint mask);
}
