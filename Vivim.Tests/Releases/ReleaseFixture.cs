using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>What Vivim.Tests/scripts/releases/record.py has noted beside a fixture's files.</summary>
/// <param name="RecordedAt">When the story ended, in seconds since 1970.</param>
/// <param name="Facts">What a test needs in order to go on, such as tokens.</param>
/// <param name="LostByRestore">The queries whose answers a restore changes on purpose.</param>
/// <param name="Answers">The release's JSON, by the command that printed it.</param>
/// <param name="Metrics">As <see cref="MetricNames.ScrapeAsync"/> returns them.</param>
internal sealed record Recording(
    long RecordedAt,
    Dictionary<string, string> Facts,
    List<string> LostByRestore,
    Dictionary<string, JsonNode> Answers,
    Dictionary<string, HashSet<string>> Metrics);

/// <summary>
/// A copy of what a release has stored. Grants, retention and undo windows would change its answers as it ages, so
/// libfaketime sets the programs' clock to a minute after the recording.
/// </summary>
internal sealed class ReleaseFixture : IDisposable
{
    private const string ClockLibrary = "faketime/libfaketimeMT.so.1";

    /// <param name="kind">node or cluster.</param>
    public ReleaseFixture(string version, string kind)
    {
        Need.Linux();
        var hasClock = Directory.GetDirectories("/usr/lib").Any(libraries => File.Exists($"{libraries}/{ClockLibrary}"));
        Assert.SkipUnless(hasClock, "it needs Debian's package libfaketime");
        Files = new NodeFiles();
        Version = version;
        var path = Repository.PathOfFixture("releases", version, kind);
        using var archive = new GZipStream(File.OpenRead($"{path}.tar.gz"), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, Files.PathOf(""), overwriteFiles: false);
        // CHANGELOG.md lists these two among the fields that 0.1.0b has renamed.
        var json = File.ReadAllText($"{path}.json")
            .Replace("\"registeredAt\"", "\"registrationHeight\"", StringComparison.Ordinal)
            .Replace("\"quotaRenewsAt\"", "\"quotaRenewalHeight\"", StringComparison.Ordinal);
        Recording = JsonSerializer.Deserialize<Recording>(json, JsonSerializerOptions.Web)!;
        var ageSeconds = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - Recording.RecordedAt;
        Clock = new Dictionary<string, string>
        {
            ["LD_PRELOAD"] = $"/usr/$LIB/{ClockLibrary}",
            ["FAKETIME"] = $"{60 - ageSeconds:+0;-0}",
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
            ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
        };
        Cli = new CliProcess(Files) { NodeKeys = Files.PathOf(kind == "node" ? "data/keys" : "network/keys"), Environment = Clock };
    }

    public string Version { get; }

    public NodeFiles Files { get; }

    public Recording Recording { get; }

    /// <summary>The release's node made backups, and so had their metrics.</summary>
    public string Settings => $"workers.backup.directory = \"{Files.PathOf("backups")}\"";

    /// <summary>The variables that give a process the fixture's time.</summary>
    public IReadOnlyDictionary<string, string> Clock { get; }

    /// <summary>This build's command line, on the release's keys and device folders.</summary>
    public CliProcess Cli { get; }

    /// <summary>Compares by text, which holds while every part of a version has one digit.</summary>
    public bool IsAtLeast(string version) => string.CompareOrdinal(Version, version) >= 0;

    public void Dispose() => Files.Dispose();

    /// <summary>Asks every recorded question again.</summary>
    public async Task AssertAnswersAsync(NodeProcess node, IEnumerable<string> except)
    {
        // A node that has just started may still be rebuilding its feeds, so the differing ones are asked again.
        var differing = Recording.Answers.Keys.Except(except).ToDictionary(query => query, _ => "");
        await Eventually.ValueAsync(
            async () =>
            {
                foreach (var query in differing.Keys.ToList())
                {
                    differing[query] = string.Join("; ", FindBreaks(query, await Cli.RunAsync(node, query)));
                    if (differing[query].Length == 0) differing.Remove(query);
                }

                return differing;
            },
            left => left.Count == 0,
            left => string.Join('\n', left));

        if (!IsAtLeast("0.1.0b")) return;
        await Cli.AwaitAsync(node, "people anna", "Annabel");
        var cid = Recording.Answers["feed --key bob"]["posts"]!.AsArray().SelectMany(post => post!["attachments"]!.AsArray());
        await Cli.RunAsync(node, $"content get {cid.Single()!["cid"]} -o @attachment --key bob");
        Assert.Equal(
            Enumerable.Range(0, 1_300_000).Select(index => (byte)(index % 251)),
            await File.ReadAllBytesAsync(Files.PathOf("attachment")));
    }

    private List<string> FindBreaks(string query, JsonNode answer)
    {
        var recorded = Recording.Answers[query];
        if (query == "events")
        {
            // The node goes on anchoring the agents' log.
            answer = new JsonArray([.. answer.AsArray().Take(recorded.AsArray().Count).Select(one => one!.DeepClone())]);
        }

        return [.. JsonCompatibility.FindBreaks(recorded, answer)];
    }
}
