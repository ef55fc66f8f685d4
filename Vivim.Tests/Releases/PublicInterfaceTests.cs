namespace Vivim.Tests.Releases;

/// <summary>This build offers all that the latest release has offered, except for what CHANGELOG.md names.</summary>
[SystemTest(SystemPart.Release)]
public sealed class PublicInterfaceTests
{
    [Fact]
    public async Task Every_break_is_named_in_the_changelog()
    {
        var release = LatestRelease.Version;
        var baseline = Repository.PathOfFixture("releases", release, "interface.tsv");
        if (Environment.GetEnvironmentVariable("RECORD_INTERFACE") == "1")
        {
            var released = await PublicInterface.Released.ListAsync();
            await File.WriteAllLinesAsync(baseline, released.Select(promise => $"{promise}"));
        }

        var promised = (await File.ReadAllLinesAsync(baseline)).Select(Promise.Parse).ToList();

        var breaks = promised.Except(await PublicInterface.Current.ListAsync())
            .Where(promise => !Changelog.Current.Names(promise.Name))
            .ToList();

        Assert.True(
            breaks.Count == 0,
            $"Keep these of {release}, or put each name in backticks in CHANGELOG.md, with its upgrade step:\n{string.Join('\n', breaks)}");
    }

    [Theory]
    [InlineData("vivim circle invite")]
    [InlineData("vivim post --attach")]
    [InlineData("vivim node init --keys-only")]
    [InlineData("agents.moderation.level")]
    [InlineData("vivim_mining_hashes")]
    [InlineData("/readyz")]
    [InlineData("/v1/status")]
    [InlineData("Chain.GetStatus")]
    [InlineData("GetBlockResponse.receipts")]
    [InlineData("Account.OpenAsync")]
    [InlineData("Did.Parse")]
    [InlineData("Account.open")]
    public void The_baseline_has_each_kind_of_promise(string name) => Assert.Contains(
        File.ReadLines(Repository.PathOfFixture("releases", LatestRelease.Version, "interface.tsv")),
        line => Promise.Parse(line).Name == name);

    [Fact]
    public void Only_a_whole_name_above_the_latest_release_excuses_a_break()
    {
        var changelog = new Changelog("## 2 (not released yet)\n`vivim a --b` and vivim c\n## 1 (commit 12ab)\n`vivim d`\n");

        Assert.Equal("1", changelog.LatestRelease);
        Assert.Equal(["vivim a --b"], ((string[])["vivim a --b", "vivim a", "vivim c", "vivim d"]).Where(changelog.Names));
    }
}
