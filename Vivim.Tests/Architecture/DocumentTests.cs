using System.Text.RegularExpressions;

namespace Vivim.Tests.Architecture;

/// <summary>What the docs refer to exists.</summary>
public sealed partial class DocumentTests
{
    private static readonly string[] Pages =
    [
        .. Directory.GetFiles(Repository.Root, "*.md"),
        .. Directory.GetFiles(Repository.PathOf("docs"), "*.md", SearchOption.AllDirectories),
    ];

    [Fact]
    public void Every_test_that_a_page_names_exists()
    {
        var existing = typeof(DocumentTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods().Select(method => method.Name).Append(type.Name));
        var named = Pages.SelectMany(page => Find(TestName(), page)).ToList();

        Assert.NotEmpty(named);
        Assert.Empty(named.Except(existing));
    }

    [Fact]
    public void Every_relative_link_resolves()
    {
        var links = Pages.SelectMany(page => Find(RelativeLink(), page), (page, target) => (page, target)).ToList();

        Assert.NotEmpty(links);
        Assert.All(links, link => Assert.True(Resolves(link.page, link.target), $"{link.page} links to {link.target}"));
    }

    private static bool Resolves(string page, string target)
    {
        var parts = target.Split('#');
        var path = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        return Path.Exists(path) && (parts.Length == 1 || Find(Heading(), path).Select(ToAnchor).Contains(parts[1]));
    }

    private static string ToAnchor(string heading) =>
        string.Concat(heading.ToLowerInvariant().Replace(' ', '-').Where(c => char.IsLetterOrDigit(c) || c is '-' or '_'));

    private static IEnumerable<string> Find(Regex pattern, string page) =>
        pattern.Matches(File.ReadAllText(page)).Select(match => match.Groups["found"].Value);

    [GeneratedRegex(@"`(?<found>[A-Z]\w*_[a-z]\w*_\w+|[A-Z][A-Za-z0-9]+Tests)`", RegexOptions.None, 10_000)]
    private static partial Regex TestName();

    [GeneratedRegex(@"\]\((?<found>[^):\s]+)\)", RegexOptions.None, 10_000)]
    private static partial Regex RelativeLink();

    [GeneratedRegex("^#+ (?<found>.+)$", RegexOptions.Multiline, 10_000)]
    private static partial Regex Heading();
}
