using System.Runtime.InteropServices;

namespace Vivim.Gateway.Node;

/// <summary>The C library's heap, which SQLite, OpenSSL and the runtime's compiler use.</summary>
internal static partial class NativeHeap
{
    /// <summary>M_ARENA_MAX of mallopt(3).</summary>
    private const int MaxArenas = -8;

    /// <summary>
    /// Allows one arena per processor. glibc makes up to eight times as many, and each keeps what its threads have freed.
    /// Call this before the node starts its threads. An operator's own limit stays. Other C libraries have no such setting.
    /// </summary>
    public static void LimitArenas()
    {
        if (!OperatingSystem.IsLinux() || Environment.GetEnvironmentVariable("MALLOC_ARENA_MAX") is not null) return;
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "mallopt", out _))
            _ = SetOption(MaxArenas, Environment.ProcessorCount);
    }

    /// <returns>0 if the option is refused, which only leaves the default in place.</returns>
    [LibraryImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetOption(int option, int value);
}
