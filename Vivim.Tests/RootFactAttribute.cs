namespace Vivim.Tests;

/// <summary>A test that mounts a disk or changes a file's owner.</summary>
internal sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute() =>
        Skip = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess ? null! : "it needs root on Linux";
}
