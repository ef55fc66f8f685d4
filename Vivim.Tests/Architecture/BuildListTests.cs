using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Vivim.Tests.Architecture;

/// <summary>The Dockerfile and the launcher list projects by hand, and only the soak tier builds with them.</summary>
public sealed class BuildListTests
{
    [Fact]
    public void The_image_restores_every_project_of_its_programs()
    {
        var copies = ListProjects("Vivim.Gateway").Union(ListProjects("Vivim.Cli"))
            .Select(project => $"COPY {project}/{project}.csproj {project}/");

        Assert.Empty(copies.Except(File.ReadLines(Repository.PathOf("Dockerfile"))));
    }

    [Fact]
    public void The_image_gets_every_build_file_and_every_file_that_a_project_takes_from_outside()
    {
        var buildFiles = Directory.GetFiles(Repository.Root).Select(file => Path.GetFileName(file))
            .Where(name => Path.GetExtension(name) is ".props" or ".targets")
            .ToList();
        var included =
            from project in ListProjects("Vivim.Gateway").Union(ListProjects("Vivim.Cli"))
            from include in XDocument.Load(Repository.PathOf(project, $"{project}.csproj")).Descendants().Attributes("Include")
            where include.Value.StartsWith("../", StringComparison.Ordinal) && include.Parent!.Name != "ProjectReference"
            select include.Value["../".Length..];
        var sent = File.ReadLines(Repository.PathOf(".dockerignore")).Where(line => line.StartsWith('!')).ToList();

        Assert.Empty(buildFiles.Except(File.ReadAllText(Repository.PathOf("Dockerfile")).Split(' ')));
        Assert.All(
            buildFiles.Concat(included),
            path => Assert.Contains(sent, line => path.StartsWith(line[1..], StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("node", "Vivim.Gateway")]
    [InlineData("cli", "Vivim.Cli")]
    public void The_launcher_watches_every_project_of_a_program(string list, string program)
    {
        var entries = File.ReadAllText(Repository.PathOf("vivim")).Split($"\n{list}=(")[1].Split(')')[0];

        var watched = Regex.Matches(entries, @"\w+(?=[,}])", RegexOptions.None, TimeSpan.FromMinutes(1));

        Assert.Equal(ListProjects(program).Order(), watched.Select(name => $"Vivim.{name.Value}").Order());
    }

    private static IEnumerable<string> ListProjects(string project) =>
        XDocument.Load(Repository.PathOf(project, $"{project}.csproj")).Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value))
            .SelectMany(ListProjects)
            .Append(project)
            .Distinct();
}
