using System.Text.Json.Nodes;
using Vivim.Faults.Providers;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>A command that reads stored data, and what the release answered.</summary>
internal sealed record ReleasedAnswer(string Query, JsonNode Json, bool IsInBackup);

/// <summary>A data folder, a backup, key files and a proof, all made by the released programs.</summary>
public sealed class ReleasedData : IAsyncLifetime, IDisposable
{
    internal const string ProviderSecret = "sk-sealed-by-the-release";

    /// <summary>Longer than one leaf of a file's tree.</summary>
    internal static readonly byte[] Attachment = [.. Enumerable.Range(0, 1_300_000).Select(i => (byte)(i % 251))];

    internal NodeFiles Files { get; } = new();

    internal CliProcess Cli => new(Files, Release.Latest.Cli);

    internal FakeProvider Provider { get; private set; } = null!;

    internal List<ReleasedAnswer> Answers { get; } = [];

    public async Task InitializeAsync()
    {
        Provider = await FakeProvider.StartAsync();
        // xunit makes the fixture even if it skips all tests.
        if (Release.Latest.Missing is not null) return;

        await using var node = await NodeProcess.StartAsync(new NodeStart(Files)
        {
            Assembly = Release.Latest.Gateway,
            Settings = $"genesis.block-interval = 250ms, workers.backup.directory = \"{Files.PathOf("backups")}\"",
        });
        await StoreAsync(node);
        await RecordAnswersAsync(node);
        await Cli.RunAsync(node, "backup create");
        await node.StopAsync();
    }

    public async Task DisposeAsync() => await Provider.DisposeAsync();

    public void Dispose() => Files.Dispose();

    private async Task StoreAsync(NodeProcess node)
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
            $"keys add openai --from-file @secret --address {Provider.AddressOf("openai")} --allow-private-address",
            "keys create app --budget 1usd/day",
            "ai ask hello --model gpt-4o-mini",
            "ai remember tea --key ann",
            "genesis show -o @genesis",
            "proof follow bob ann -o @proof --genesis @genesis",
        ];
        foreach (var command in commands) await Cli.RunAsync(node, command);
    }

    private async Task RecordAnswersAsync(NodeProcess node)
    {
        await RecordAsync("genesis show", "vivim-dev");
        await RecordAsync("id show ann", "did:vivim:");
        await RecordAsync("followers ann", "\"total\":1");
        await RecordAsync("events", "FOLLOWED");
        await RecordAsync("profile show ann --key bob", "Annabel");
        await RecordAsync("feed --key bob", "hello");
        await RecordAsync("search hello --key bob", "hello");
        await RecordAsync("notifications --key bob", "mention");
        await RecordAsync("content pins --key ann", $"{Attachment.Length}");
        await RecordAsync("preferences list --key ann", "did:vivim:");
        await RecordAsync("keys show app", "1000000", isInBackup: false);
        await RecordAsync("keys report", "gpt-4o-mini", isInBackup: false);
        await RecordAsync("ai recall --key ann", "tea", isInBackup: false);

        // An empty answer would prove nothing later, and feeds follow the chain with a delay.
        async Task RecordAsync(string query, string expected, bool isInBackup = true)
        {
            var answer = await Eventually.ValueAsync(
                () => Cli.RunAsync(node, query),
                json => json.ToJsonString().Contains(expected, StringComparison.Ordinal),
                json => $"`{query}` does not show {expected}: {json}");
            Answers.Add(new ReleasedAnswer(query, answer, isInBackup));
        }
    }
}
