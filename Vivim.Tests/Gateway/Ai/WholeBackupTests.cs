using System.Text;
using System.Text.Json.Nodes;
using Vivim.Gateway.Node;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;

namespace Vivim.Tests.Gateway.Ai;

/// <summary>A node loses its disk. Its operator has a backup and a copy of keys/.</summary>
[SoakTest(SoakPart.Scenarios)]
public sealed class WholeBackupTests : IAsyncLifetime
{
    /// <summary>How a backup's output names the files that it does not hold. A new file needs a line, or an export.</summary>
    private static readonly Dictionary<string, string> Omissions = new()
    {
        ["signer.db"] = "signers' rows",
        ["journal-tasks.db"] = "tasks",
        ["feeds.db"] = "feeds",
        ["admissions.db"] = "admissions",
        ["ai-marks"] = "ai-marks",
        ["ai.db"] = "AI jobs",
        ["snapshots"] = "snapshots",
        ["storage-history.json"] = "disk's use",
    };

    private static readonly string[] WrittenAtEachStart = ["LOCK", "address", "key-places.json", BackupDisk.NoteName];

    private readonly TemporaryFolder backups = new();
    private readonly AiNode node;

    public WholeBackupTests() =>
        node = new() { Settings = $"genesis.block-interval = 250ms, workers.backup.directory = \"{backups.PathOf("")}\"" };

    private string Backup => BackupFolder.List(backups.PathOf(""))[0].Path;

    private string Lost => node.Files.PathOf("lost");

    public ValueTask InitializeAsync() => node.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        backups.Dispose();
    }

    [Fact]
    public async Task Posts_files_keys_spending_and_notes_return_and_keys_wait_for_the_operator()
    {
        var attachment = new SampleFile(1_300_000).Bytes;
        await File.WriteAllBytesAsync(node.Files.PathOf("attachment"), attachment);
        string[] commands =
            ["key new ann", "id register --key ann", "post hello --attach @attachment --key ann", "ai remember tea --key ann"];
        foreach (var command in commands) await RunAsync(command);
        var provider = await node.AddAsync("openai");
        var app = await node.CreateAsync([provider]);
        var response = JsonNode.Parse((await node.PostAsync(app.Secret, """{"input":"hi"}""", "responses")).Body)!["id"];
        var spent = await node.TotalAsync(app.Name);
        AssertNamesOmissions((string)(await RunAsync("backup create"))["outcome"]!);
        AssertHoldsNoSecret(app.Secret, AiNode.SecretOf(provider));

        await node.RestartAsync(Restore);

        var feed = await Eventually.ValueAsync(
            () => RunAsync("search hello --key ann"), found => found["posts"]!.AsArray().Count == 1, found => $"{found}");
        await RunAsync($"content get {feed["posts"]![0]!["attachments"]![0]!["cid"]} -o @copy --key ann");
        Assert.Equal(attachment, await File.ReadAllBytesAsync(node.Files.PathOf("copy")));
        Assert.Contains("tea", $"{await RunAsync("ai recall --key ann")}", StringComparison.Ordinal);
        Assert.True(spent.CostMicros > 0);
        Assert.Equal(spent, await node.TotalAsync(app.Name));
        foreach (var key in new[] { app.Name, provider })
        {
            Assert.Equal("api_key_locked", (await node.ChatAsync(app.Secret)).Error);
            await RunAsync($"keys unlock {key}");
        }

        await node.RestartAsync(() => { });
        var next = $$"""{"input":"so?","previous_response_id":"{{response}}"}""";
        Assert.Equal(200, (await node.PostAsync(app.Secret, next, "responses")).Status);
        Assert.Equal(2, node.AccountOf(provider).Requests);
    }

    [Fact]
    public async Task A_database_that_is_copied_into_a_restored_folder_revives_no_key()
    {
        var provider = await node.AddAsync("openai");
        var rotated = await node.CreateAsync([provider]);
        var revoked = await node.CreateAsync([provider]);
        await RunAsync("backup create");
        // The lost database gets ahead of the versions that the restored one will reach.
        for (var i = 0; i < 4; i++) Assert.Null((await node.ChatAsync(rotated.Secret)).Error);
        await node.RestartAsync(Restore);
        string[] commands =
        [
            $"keys revoke {revoked.Name} --reason leaked", $"keys rotate {rotated.Name}", $"keys unlock {rotated.Name}",
            $"keys unlock {provider}",
        ];
        foreach (var command in commands) await RunAsync(command);

        await node.RestartAsync(() => CopyLost("ai.db*"));

        Assert.Equal("api_key_locked", (await node.ChatAsync(rotated.Secret)).Error);
        await RunAsync($"keys unlock {revoked.Name}");
        Assert.Equal("api_key_revoked", (await node.ChatAsync(revoked.Secret)).Error);

        // Its own marks do not vouch for it either.
        await node.RestartAsync(() => CopyLost("ai*"));

        Assert.Equal("api_key_locked", (await node.ChatAsync(revoked.Secret)).Error);
    }

    private void CopyLost(string pattern)
    {
        SqliteDatabase.Delete(Path.Combine(node.Files.Data, "ai.db"));
        foreach (var file in Directory.GetFiles(Lost, pattern))
            File.Copy(file, Path.Combine(node.Files.Data, Path.GetFileName(file)), overwrite: true);
    }

    private Task<JsonNode> RunAsync(string command) => new CliProcess(node.Files).RunAsync(node.Process, command);

    private void Restore()
    {
        Directory.Move(node.Files.Data, Lost);
        new BackupRestore(BackupCheck.Chain).Restore(Backup, node.Files.Data);
        Directory.Move(Path.Combine(Lost, "keys"), Path.Combine(node.Files.Data, "keys"));
    }

    private void AssertNamesOmissions(string output)
    {
        var stored = ListNames(node.Files.Data).Where(name => !name.Contains(".db-", StringComparison.Ordinal)).ToList();
        var declared = new NodeData(TestSettings.Parts).Files.Select(file => file.Name);
        Assert.Empty(stored.Where(name => name.EndsWith(".db", StringComparison.Ordinal)).Except(declared));

        var exported = ListNames(Backup)
            .Select(name => name == BackupFolder.Keys ? "keys" : name.Replace(".export", "", StringComparison.Ordinal))
            .Except(Omissions.Keys);
        // The marks are replaced through temporary files.
        var omitted = stored.Except([.. ListNames(Backup), .. exported, .. WrittenAtEachStart])
            .Where(name => !name.Contains(".new", StringComparison.Ordinal));
        Assert.All(omitted, name => Assert.Contains(Omissions[name], output, StringComparison.Ordinal));
        Assert.EndsWith(BackupFolder.Open(Backup).Manifest.NotIncluded, output, StringComparison.Ordinal);

        static IEnumerable<string> ListNames(string folder) =>
            new DirectoryInfo(folder).EnumerateFileSystemInfos().Select(entry => entry.Name);
    }

    private void AssertHoldsNoSecret(params string[] secrets)
    {
        var master = File.ReadAllText(Path.Combine(node.Files.Data, "keys", "master.key")).Trim();
        byte[][] forbidden =
        [
            Convert.FromHexString(master),
            .. secrets.Append(master).Select(Encoding.UTF8.GetBytes),
            .. Directory.GetFiles(Path.Combine(node.Files.Data, "keys")).Select(File.ReadAllBytes),
        ];
        foreach (var bytes in Directory.GetFiles(Backup, "*", SearchOption.AllDirectories).Select(File.ReadAllBytes))
            Assert.DoesNotContain(forbidden, secret => bytes.AsSpan().IndexOf(secret) >= 0);
    }
}
