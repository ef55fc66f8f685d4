using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Vivim.Tests.Architecture;

/// <summary>The Dockerfile and the launcher list projects by hand, and only the soak tier builds with them.</summary>
public sealed class BuildListTests
{
    private static readonly string[] ImageProjects = [.. ListProjects("Vivim.Gateway").Union(ListProjects("Vivim.Cli"))];

    private static readonly string[] RootBuildFiles =
        [.. Directory.GetFiles(Repository.Root, "*.props").Select(file => Path.GetFileName(file))];

    [Fact]
    public void The_image_restores_every_project_of_its_programs()
    {
        var copies =
            from project in ImageProjects
            let folder = Repository.ProjectFolders[project]
            select $"COPY {folder}/{project}.csproj {folder}/";

        Assert.Empty(copies.Except(File.ReadLines(Repository.PathOf("Dockerfile"))));
    }

    [Fact]
    public void The_image_has_every_imported_build_file_when_it_restores()
    {
        var copied = File.ReadLines(Repository.PathOf("Dockerfile"))
            .TakeWhile(line => !line.StartsWith("RUN dotnet restore", StringComparison.Ordinal))
            .Where(line => line.StartsWith("COPY ", StringComparison.Ordinal))
            .SelectMany(line => line.Split(' ')[1..^1])
            .ToList();
        var imported = ListOutsideFiles("Project").Concat(RootBuildFiles);

        Assert.All(imported, path => Assert.Contains(copied, source => path.StartsWith(source, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_image_gets_every_build_file_and_every_file_that_a_project_takes_from_outside()
    {
        var sent = File.ReadLines(Repository.PathOf(".dockerignore")).Where(line => line.StartsWith('!')).ToList();

        Assert.All(
            RootBuildFiles.Concat(ListOutsideFiles("Project")).Concat(ListOutsideFiles("Include")),
            path => Assert.Contains(sent, line => path.StartsWith(line[1..].TrimEnd('*'), StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("node", "Vivim.Gateway")]
    [InlineData("cli", "Vivim.Cli")]
    public void The_launcher_watches_every_project_of_a_program(string list, string program)
    {
        var launcher = File.ReadAllText(Repository.PathOf("vivim"));
        var entries = $"{ReadList(list)} {ReadList("common")}";

        var watched = Regex.Matches(entries, @"\b[A-Z]\w+(?=[,} ])", RegexOptions.None, TimeSpan.FromMinutes(1));

        Assert.Equal(ListProjects(program).Order(), watched.Select(name => $"Vivim.{name.Value}").Order());

        string ReadList(string name) => launcher.Split($"\n{name}=(")[1].Split(')')[0];
    }

    /// <summary>Lists the paths outside their own folders that the image's projects name in this attribute, from the root.</summary>
    private static IEnumerable<string> ListOutsideFiles(string attribute) =>
        from project in ImageProjects
        from path in XDocument.Load(Repository.PathOfProject(project)).Descendants().Attributes(attribute)
        where path.Value.StartsWith("../", StringComparison.Ordinal)
        select Path.GetRelativePath(Repository.Root, Repository.PathOf(Repository.ProjectFolders[project], path.Value));

    private static IEnumerable<string> ListProjects(string project) =>
        XDocument.Load(Repository.PathOfProject(project)).Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value))
            .SelectMany(ListProjects)
            .Append(project)
            .Distinct();
}
