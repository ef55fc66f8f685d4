using System.Diagnostics;
using System.Runtime.InteropServices;
using Vivim.Cli.Output;

namespace Vivim.Cli.Gateway;

/// <summary>Locates the node's program, and the runtime for it.</summary>
internal static class GatewayProgram
{
    private const string Name = "Vivim.Gateway";

    private static readonly string ExecutableSuffix = OperatingSystem.IsWindows() ? ".exe" : "";

    /// <summary>Finds the gateway that is bundled with this program, or built in the same checkout.</summary>
    /// <exception cref="CommandFailedException">It is not there.</exception>
    public static string Find() => Find(AppContext.BaseDirectory);

    /// <summary>Finds the gateway of the command line in <paramref name="folder"/>.</summary>
    /// <exception cref="CommandFailedException">It is not there.</exception>
    public static string Find(string folder)
    {
        var isSelfContained = File.Exists(Path.Combine(folder, "System.Private.CoreLib.dll"));
        string[] configurations = [new DirectoryInfo(folder).Name, "release", "debug"];
        string[] candidates =
        [
            Name + (isSelfContained ? ExecutableSuffix : ".dll"),
            $"node/{Name}.dll",
            .. configurations.Select(configuration => $"../../{Name}/{configuration}/{Name}.dll"),
        ];
        return candidates.Select(path => Path.GetFullPath(path, folder)).FirstOrDefault(File.Exists)
            ?? throw new CommandFailedException(
                "GATEWAY_NOT_FOUND",
                $"{Name} is not beside this program; install vivim again, or in a checkout run: dotnet build {Name}");
    }

    /// <summary>Tells an assembly, which <c>dotnet</c> must run, from an executable.</summary>
    public static bool IsAssembly(string program) => program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    /// <summary>Describes a start of the gateway, which is an assembly or an executable.</summary>
    public static ProcessStartInfo CreateStartInfo(string program, IEnumerable<string> arguments) =>
        IsAssembly(program) ? new(FindDotnet(), arguments.Prepend(program)) : new(program, arguments);

    /// <summary>A tool may have found its runtime through DOTNET_ROOT, with another <c>dotnet</c> or none on the PATH.</summary>
    private static string FindDotnet()
    {
        var runtime = new DirectoryInfo(RuntimeEnvironment.GetRuntimeDirectory());
        var host = Path.GetFullPath($"../../../dotnet{ExecutableSuffix}", runtime.FullName);
        return runtime.Parent?.Name == "Microsoft.NETCore.App" && File.Exists(host) ? host : "dotnet";
    }
}
