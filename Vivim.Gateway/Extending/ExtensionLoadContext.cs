using System.Reflection;
using System.Runtime.Loader;
using Vivim.Protocol;

namespace Vivim.Gateway.Extending;

/// <summary>Gives one extension its own dependencies, whichever versions the node and other extensions have.</summary>
internal sealed class ExtensionLoadContext(string mainPath) : AssemblyLoadContext(Path.GetFileNameWithoutExtension(mainPath))
{
    /// <summary>Their types pass between the node and an extension, so both must use the same copy.</summary>
    private static readonly string[] Shared =
        ["Vivim.Extensions", "Vivim.Protocol", "Google.Protobuf", "Grpc.Core.Api", "Microsoft.Extensions.AI.Abstractions"];

    private readonly AssemblyDependencyResolver resolver = new(mainPath);

    /// <summary>Loads an extension's main assembly into a new context.</summary>
    public static Assembly LoadMain(string path) => new ExtensionLoadContext(path).LoadCopy(path);

    protected override Assembly? Load(AssemblyName assemblyName) =>
        !Shared.Contains(assemblyName.Name) && resolver.ResolveAssemblyToPath(assemblyName) is { } path ? LoadCopy(path) : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    /// <summary>A mapped file would crash the node when an operator copies the next version over it.</summary>
    private Assembly LoadCopy(string path)
    {
        var symbolsPath = Path.ChangeExtension(path, ".pdb");
        using var code = RegularFile.Open(path);
        using var symbols = File.Exists(symbolsPath) ? RegularFile.Open(symbolsPath) : null;
        return LoadFromStream(code, symbols);
    }
}
