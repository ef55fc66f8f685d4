using System.Text.RegularExpressions;

namespace Vivim.Tests.Architecture;

/// <summary>Checks the one rule of <c>dotnet format</c> that the build does not. The tool would compile everything again for it.</summary>
public sealed partial class SourceTests
{
    [Fact]
    public void Imports_are_sorted_with_those_of_System_first()
    {
        var files = Repository.ProjectFolders.Values
            .SelectMany(folder => Directory.GetFiles(Repository.PathOf(folder), "*.cs", SearchOption.AllDirectories)).ToList();
        Assert.Contains(files, file => file.EndsWith("SourceTests.cs", StringComparison.Ordinal));
        Assert.All(files, file =>
        {
            var imports = Import().Matches(File.ReadAllText(file)).Select(import => import.Groups["name"].Value).ToList();
            var sorted = imports.OrderBy(name => name.Split('.')[0] != "System").ThenBy(name => name, StringComparer.OrdinalIgnoreCase);
            Assert.Equal(sorted, imports);
        });
    }

    [GeneratedRegex(@"^using (?<name>[\w.]+);$", RegexOptions.Multiline, 10_000)]
    private static partial Regex Import();
}
