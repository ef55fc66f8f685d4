using Vivim.Faults.Processes;

namespace Vivim.Faults.Cluster;

/// <summary>Commands that run the programs built in the same repository, of the same configuration if there is one.</summary>
internal static class BuiltProgram
{
    /// <exception cref="FaultsException">It is not built.</exception>
    public static IReadOnlyList<string> Gateway() => Command("Vivim.Gateway", "Vivim.Gateway.dll");

    /// <exception cref="FaultsException">It is not built.</exception>
    public static IReadOnlyList<string> Cli() => Command("Vivim.Cli", "vivim.dll");

    private static IReadOnlyList<string> Command(string project, string assembly)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        var path = ((string[])[own.Name, "release", "debug"])
            .Select(c => Path.GetFullPath(Path.Combine(own.FullName, "..", "..", project, c, assembly)))
            .FirstOrDefault(File.Exists);
        return path is null
            ? throw new FaultsException($"{project} is not built beside this program; build it with: dotnet build {project}")
            : ["dotnet", path];
    }
}
