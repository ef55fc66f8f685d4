using System.Diagnostics.CodeAnalysis;
using Vivim.Benchmarks.Ageing;

/// <summary>The runtime calls this before a program's Main if DOTNET_STARTUP_HOOKS names this assembly.</summary>
[SuppressMessage("Design", "MA0047", Justification = "The runtime looks for it outside all namespaces.")]
internal static class StartupHook
{
    public static void Initialize() => HeapProbe.Start();
}
