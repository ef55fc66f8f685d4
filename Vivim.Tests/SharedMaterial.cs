namespace Vivim.Tests;

/// <summary>Finds the public vectors and the sample graph in the optional folder <c>shared</c> beside the checkout.</summary>
internal static class SharedMaterial
{
    /// <summary>The folder, or null where there is none.</summary>
    public static string? Root { get; } = Find();

    /// <summary>The path of a file or folder below it.</summary>
    /// <exception cref="FileNotFoundException">The folder is absent. <see cref="Need.SharedFolder"/> skips the test.</exception>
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
