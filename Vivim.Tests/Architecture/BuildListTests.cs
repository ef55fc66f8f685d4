using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Vivim.Tests.Architecture;

/// <summary>The Dockerfile and the launcher list projects by hand, and only the soak tier builds with them.</summary>
public sealed class BuildListTests
{
    private static readonly string[] ImageProjects = [.. ListProjects("Vivim.Gateway").Union(ListProjects("Vivim.Cli"))];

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
    public void The_image_gets_every_build_file_and_every_file_that_a_project_takes_from_outside()
    {
        var buildFiles = Directory.GetFiles(Repository.Root, "*.props").Select(file => Path.GetFileName(file)).ToList();
        var included =
            from project in ImageProjects
            from path in XDocument.Load(Repository.PathOfProject(project)).Descendants().Attributes()
            where path.Name.LocalName is "Include" or "Project" && path.Value.StartsWith("../", StringComparison.Ordinal)
            select Path.GetRelativePath(Repository.Root, Repository.PathOf(Repository.ProjectFolders[project], path.Value));
        var sent = File.ReadLines(Repository.PathOf(".dockerignore")).Where(line => line.StartsWith('!')).ToList();

        Assert.Empty(buildFiles.Except(File.ReadAllText(Repository.PathOf("Dockerfile")).Split(' ')));
        Assert.All(
            buildFiles.Concat(included),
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

    private static IEnumerable<string> ListProjects(string project) =>
        XDocument.Load(Repository.PathOfProject(project)).Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value))
            .SelectMany(ListProjects)
            .Append(project)
            .Distinct();
}
