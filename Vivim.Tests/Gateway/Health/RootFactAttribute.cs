using Vivim.Faults.Processes;

namespace Vivim.Tests.Gateway.Health;

/// <summary>A test that mounts a small disk.</summary>
internal sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute() => Skip = OperatingSystem.IsLinux() && SystemProgram.IsRoot ? null! : "mounting a small disk needs root";
}
