namespace Vivim.Tests;

/// <summary>Finds the public vectors and the sample graph in the optional folder <c>shared</c> beside the checkout.</summary>
internal static class SharedMaterial
{
    /// <summary>The folder, or null where there is none.</summary>
    public static string? Root { get; } = Find();

    /// <summary>The path of a file or folder below it.</summary>
    /// <exception cref="FileNotFoundException">The folder is absent. Use <see cref="SharedFactAttribute"/> to skip the test.</exception>
    public static string PathOf(string relative) =>
        Path.Combine(Root ?? throw new FileNotFoundException("no shared/ folder beside the checkout"), relative);

    private static string? Find()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            var candidate = Path.Combine(folder.FullName, "..", "shared");
            if (File.Exists(Path.Combine(folder.FullName, "Vivim.sln")) && Directory.Exists(Path.Combine(candidate, "vectors")))
                return Path.GetFullPath(candidate);
        }

        return null;
    }
}

/// <summary>A test that reads <see cref="SharedMaterial"/>; skipped, saying so, where it is absent.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SharedFactAttribute : FactAttribute
{
    public SharedFactAttribute()
    {
        if (SharedMaterial.Root is null)
            Skip = "it needs the folder ../shared (public vectors and the sample graph); see docs/internals/test-data.md";
    }
}
