using System.Runtime.InteropServices;

namespace Vivim.Gateway.Node;

/// <summary>The C library's heap, which SQLite, OpenSSL and the runtime's compiler use.</summary>
internal static partial class NativeHeap
{
    /// <summary>M_ARENA_MAX of mallopt(3).</summary>
    private const int MaxArenas = -8;

    /// <summary>
    /// Allows one arena per processor. glibc makes up to eight times as many, and each keeps what its threads have freed.
    /// Call this before the node starts its threads. Other C libraries have no such setting.
    /// </summary>
    public static void LimitArenas()
    {
        var isGlibc = OperatingSystem.IsLinux() && !RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal)
            && !RuntimeInformation.RuntimeIdentifier.StartsWith("alpine", StringComparison.Ordinal);
        if (isGlibc) _ = SetOption(MaxArenas, Environment.ProcessorCount);
    }

    /// <returns>0 if the option is refused, which only leaves the default in place.</returns>
    [LibraryImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetOption(int option, int value);
}
