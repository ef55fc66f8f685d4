using System.Text.Json.Nodes;
using Vivim.Faults.Network;
using Vivim.Faults.Providers;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>Has a release store people, posts, files and API keys, and checks later that they read the same.</summary>
internal sealed class ReleasedData : IAsyncDisposable
{
    private const string ProviderSecret = "sk-sealed-by-the-release";

    /// <summary>Longer than one leaf of a file's tree.</summary>
    internal static readonly byte[] Attachment = [.. Enumerable.Range(0, 1_300_000).Select(i => (byte)(i % 251))];

    private readonly FakeProvider provider;
    private readonly Dictionary<string, JsonNode> answers = [];

    private ReleasedData(Release release, FakeProvider provider, string nodeKeys)
    {
        this.provider = provider;
        Cli = new CliProcess(Files) { NodeKeys = Files.PathOf(nodeKeys) };
        OldCli = new CliProcess(Files, release.Cli) { NodeKeys = Cli.NodeKeys };
        OldStart = new NodeStart(Files)
        {
            Assembly = release.Gateway,
            // Only a node that listens for peers has their files and metrics.
            Settings = $"""
                genesis.block-interval = 250ms
                peers.listen = "/ip4/127.0.0.1/tcp/{FreePort.Next()}"
                workers.backup.directory = "{Files.PathOf("backups")}"
                """,
        };
    }

    public NodeFiles Files { get; } = new();

    public CliProcess Cli { get; }

    /// <summary>The release's command line. It shares its keys and device folders with <see cref="Cli"/>.</summary>
    public CliProcess OldCli { get; }

    /// <summary>How to start a lone node of the release.</summary>
    public NodeStart OldStart { get; }

    public static async Task<ReleasedData> CreateAsync(Release release, string nodeKeys = "data/keys") =>
        new(release, await FakeProvider.StartAsync(), nodeKeys);

    public async ValueTask DisposeAsync()
    {
        await provider.DisposeAsync();
        Files.Dispose();
    }

    public async Task StoreAsync(NodeProcess node)
    {
        await File.WriteAllBytesAsync(Files.PathOf("attachment"), Attachment);
        PrivateFile.Write(Files.PathOf("secret"), ProviderSecret);
        string[] commands =
        [
            "key new ann",
            "key new bob",
            "id register --key ann --recovery @recovery",
            "id register --key bob",
            "follow ann --key bob",
            "profile set Annabel --key ann",
            "post hello --attach @attachment --mention bob --key ann",
            "mute bob --key ann",
            $"keys add openai --from-file @secret --address {provider.AddressOf("openai")} --allow-private-address",
            "keys create app --budget 1usd/day",
            "ai ask hello --model gpt-4o-mini",
            "ai remember tea --key ann",
            "genesis show -o @genesis",
            "proof follow bob ann -o @proof --genesis @genesis",
        ];
        foreach (var command in commands) await OldCli.RunAsync(node, command);
    }

    /// <summary>Records how the release shows what <see cref="StoreAsync"/> has stored. Call it after all writes.</summary>
    public async Task RecordAsync(NodeProcess node)
    {
        await RecordAsync(node, "genesis show", "vivim-");
        await RecordAsync(node, "id show ann", "did:vivim:");
        await RecordAsync(node, "followers ann", "\"total\":1");
        await RecordAsync(node, "events", "FOLLOWED");
        await RecordAsync(node, "profile show ann --key bob", "Annabel");
        await RecordAsync(node, "feed --key bob", "hello");
        await RecordAsync(node, "search hello --key bob", "hello");
        await RecordAsync(node, "notifications --key bob", "mention");
        await RecordAsync(node, "content pins --key ann", $"{Attachment.Length}");
        await RecordAsync(node, "preferences list --key ann", "did:vivim:");
        await RecordAsync(node, "keys show app", "1000000");
        await RecordAsync(node, "keys report", "gpt-4o-mini");
        await RecordAsync(node, "ai recall --key ann", "tea");
    }

    /// <summary>Records the release's answer once it has some text, because an empty one would prove nothing.</summary>
    public async Task RecordAsync(NodeProcess node, string query, string expected) =>
        answers[query] = await OldCli.AwaitAsync(node, query, expected);

    public async Task AssertReadsAsync(CliProcess reader, NodeProcess node, params string[] except)
    {
        foreach (var query in answers.Keys.Except(except))
        {
            // A node that has just started may still be rebuilding its feeds.
            await Eventually.ValueAsync(
                async () => FindBreaks(query, await reader.RunAsync(node, query)),
                breaks => breaks.Count == 0,
                breaks => $"`{query}`: {string.Join("; ", breaks)}");
        }

        // e290383 kept no index of names.
        var found = await Cli.RunAsync(node, "people anna");
        Assert.Equal("Annabel", (string?)found["people"]?[0]?["name"]);

        var cid = answers["feed --key bob"]["posts"]?[0]?["attachments"]?[0]?["cid"];
        var copy = Files.PathOf("copy");
        File.Delete(copy);
        await reader.RunAsync(node, $"content get {cid} -o @{copy} --key bob");
        Assert.Equal(Attachment, await File.ReadAllBytesAsync(copy));
    }

    /// <summary>Restores the newest backup elsewhere, and reads it with a copy of the people's devices.</summary>
    public async Task AssertBackupRestoresAsync(params string[] except)
    {
        using var restored = Files.Copy("config");
        var backup = Directory.GetDirectories(Files.PathOf("backups"), "vivim-*Z").Max();
        await Cli.RunAsync(null, $"backup restore @{backup} --to @{restored.Data} --genesis @genesis");

        await using var node = await NodeProcess.StartAsync(restored);
        await AssertReadsAsync(new CliProcess(restored), node, except);
        await node.StopAsync();
    }

    /// <summary>Uses the old keys, recovery code and proof. It changes the recorded answers, so call it last.</summary>
    public async Task AssertGoesOnAsync(NodeProcess node)
    {
        await OldCli.RunAsync(node, "follow bob --key ann");
        await Cli.RunAsync(node, "id recover ann2 --recovery @recovery");
        await Cli.RunAsync(node, "post again --key ann2");
        Assert.Equal(1, (int?)(await Cli.RunAsync(node, "followers bob"))["total"]);
        foreach (var verifier in new[] { Cli, OldCli })
        {
            Assert.True((bool?)(await verifier.RunAsync(node, "chain verify --genesis @genesis"))["matches"]);
        }

        var proof = await Cli.RunAsync(null, "proof verify @proof --genesis @genesis");
        Assert.True((bool?)proof["valid"]);
        Assert.True((bool?)proof["claims"]?[0]?["exists"]);

        // The provider sees the secret only if the sealed key opens.
        var requests = provider[ProviderSecret].Requests;
        await Cli.RunAsync(node, "ai ask again --model gpt-4o-mini");
        Assert.Equal(requests + 1, provider[ProviderSecret].Requests);
    }

    private List<string> FindBreaks(string query, JsonNode answer)
    {
        var recorded = answers[query];
        if (query == "events" && answer is JsonArray events)
        {
            // A node anchors the agents' log on a timer, and registers its own identity for the first anchor.
            // Both may follow the recorded events.
            while (events.Count > recorded.AsArray().Count
                && (string?)events[^1]?["type"] is "ANCHORED" or "IDENTITY_REGISTERED")
            {
                events.RemoveAt(events.Count - 1);
            }
        }

        return [.. JsonCompatibility.FindBreaks(recorded, answer)];
    }
}
