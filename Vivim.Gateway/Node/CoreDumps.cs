using System.Runtime.InteropServices;

namespace Vivim.Gateway.Node;

/// <summary>A core dump would hold the node's signing keys and the secrets of its providers.</summary>
internal static partial class CoreDumps
{
    /// <summary>RLIMIT_CORE of setrlimit(2).</summary>
    private const int CoreFileSize = 4;

    /// <summary>Forbids the kernel's dumps. An operator who needs a dump sets DOTNET_DbgEnableMiniDump.</summary>
    public static void Forbid()
    {
        if (!OperatingSystem.IsWindows()) _ = SetLimit(CoreFileSize, [0, 0]);
    }

    /// <param name="limits">The soft and the hard limit. Lowering them cannot fail.</param>
    [LibraryImport("libc", EntryPoint = "setrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetLimit(int resource, ReadOnlySpan<nuint> limits);
}
