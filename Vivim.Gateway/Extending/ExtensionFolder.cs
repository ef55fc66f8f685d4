using System.Reflection;
using Vivim.Actors.Parts;
using Vivim.Extensions;
using Vivim.Protocol;

namespace Vivim.Gateway.Extending;

/// <summary>Loads the operator's extensions. Each subfolder holds what <c>dotnet publish</c> has made of one.</summary>
internal static class ExtensionFolder
{
    /// <summary>The setting that names the folder.</summary>
    public const string Key = "extensions.folder";

    private const string DependenciesEnding = ".deps.json";

    private static readonly AssemblyName Contract = typeof(IExtension).Assembly.GetName();

    /// <param name="folder">Empty for the folder <c>extensions</c> beside the program, which need not exist.</param>
    /// <exception cref="StartException">An extension cannot be loaded.</exception>
    public static List<IExtension> Load(string folder)
    {
        var path = Path.GetFullPath(folder.Length > 0 ? folder : Path.Combine(AppContext.BaseDirectory, "extensions"));
        if (folder.Length == 0 && !Directory.Exists(path)) return [];
        try
        {
            if (ListManifests(path).Count > 0)
            {
                throw new StartException($"{path} is one extension's own folder: name the folder above it");
            }

            return [.. FolderEntries.List(path).Where(IsExtension).Order(StringComparer.Ordinal).Select(LoadOne)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"the extensions in {path} cannot be read: {e.Message}");
        }
    }

    /// <summary>Volumes and archives bring folders of their own.</summary>
    private static bool IsExtension(string path) =>
        Directory.Exists(path) && Path.GetFileName(path) is not (['.', ..] or "lost+found" or "__MACOSX");

    private static List<string> ListManifests(string folder) =>
        [.. FolderEntries.List(folder, $"*{DependenciesEnding}").Where(path => Path.GetFileName(path)[0] != '.')];

    private static IExtension LoadOne(string folder)
    {
        try
        {
            if (ListManifests(folder) is not [var manifest])
            {
                throw Refuse($"it needs exactly one file *{DependenciesEnding}: publish one project into an empty folder");
            }

            var assembly = ExtensionLoadContext.LoadMain($"{manifest[..^DependenciesEnding.Length]}.dll");
            CheckVersion(assembly);
            var entries = assembly.GetExportedTypes().Where(type => type.IsAssignableTo(typeof(IExtension)) && !type.IsAbstract);
            return entries.ToList() is [var entry]
                ? (IExtension)Activator.CreateInstance(entry)!
                : throw Refuse($"{assembly.GetName().Name} needs exactly one public class that implements {nameof(IExtension)}");
        }
        catch (Exception e) when (e is not StartException)
        {
            throw Refuse(e is TargetInvocationException { InnerException: { } thrown } ? $"{thrown}" : e.Message.TrimEnd());
        }

        // Before 1.0, a minor release may change the interface.
        void CheckVersion(Assembly assembly)
        {
            var own = Contract.Version!;
            var built = Array.Find(assembly.GetReferencedAssemblies(), name => name.Name == Contract.Name)?.Version;
            if (built is null || (built.Major == own.Major && built.Minor == own.Minor && built <= own)) return;
            throw Refuse($"it is built for {Contract.Name} {built.ToString(3)}, and this node has {own.ToString(3)}: build it for that");
        }

        StartException Refuse(string cause) => new($"the extension in {folder} cannot be loaded: {cause}");
    }
}
