using System.Net;
using System.Text.Json.Nodes;
using Vivim.Faults.Network;
using Vivim.Protocol.V1;
using Vivim.Storage.Backups;
using Vivim.Tests.Cli;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>A node in its own process, which is killed while clients use it.</summary>
[Collection(McpCollection.Name)]
[SoakTest(SoakPart.Crashes)]
public sealed class McpRestartTests : IAsyncLifetime
{
    private readonly NodeFiles files = new();
    private readonly int httpPort = FreePort.Next();
    private NodeProcess node = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        // A skipped test has started none.
        if (node is not null) await node.DisposeAsync();
        files.Dispose();
    }

    [Fact]
    public async Task The_official_clients_go_on_after_a_kill_and_grpc_shows_their_posts()
    {
        Need.Present(OfficialTools.Missing);
        await Start("250ms");
        var cli = new CliProcess(files);
        await cli.RunAsync(node, "key new alice");
        var did = $"{(await cli.RunAsync(node, "id register --key alice --recovery @alice.recovery"))["did"]}";
        await cli.RunAsync(node, "post Before --key alice");
        var configurations = new JsonObject
        {
            ["http"] = await Grant("--name laptop"),
            ["stdio"] = await Grant("--name desktop --stdio"),
        };
        await File.WriteAllTextAsync(files.PathOf("clients.json"), configurations.ToJsonString());

        var marker = files.PathOf("connected");
        var running = OfficialTools.RunForJson("clients.mjs", files.PathOf("clients.json"), marker);
        await Eventually.Async(() => Task.FromResult(File.Exists(marker) || running.IsCompleted));
        await Restart();
        File.Delete(marker);
        var clients = (await running).AsObject();

        var posts = (await node.Client.PublicFeeds().ListAsync(FeedKind.Profile, did)).Posts;
        Assert.Equal([5, 6], [clients.Count, posts.Count]);
        foreach (var (name, seen) in clients)
        {
            var post = Assert.Single(posts, post => post.Id == $"{seen!["posted"]!["result"]!["post"]}");
            Assert.Equal($"Grüße 🌍 from {name}", post.Text);
            Assert.Equal("agent", post.Through);
            Assert.EndsWith($"| {post.Text}", $"{Assert.Single(seen!["questions"]!.AsArray())}");
            Assert.Equal("Before", $"{seen["feed"]!["posts"]!.AsArray()[^1]!["text"]}");
            Assert.Equal("All is quiet.", $"{seen["summary"]!["summary"]}");
            Assert.Contains("Before", $"{Assert.Single(seen["samples"]!.AsArray())!["data"]}", StringComparison.Ordinal);
        }

        var decisions = (await cli.RunAsync(node, "mcp log --key alice"))["decisions"]!.AsArray();
        Assert.Equal(Enumerable.Repeat("client", 5), decisions.Select(decision => $"{decision!["approvedWith"]}"));
        await cli.RunAsync(node, "mcp revoke desktop --key alice");
        Assert.Equal(
            "laptop",
            $"{Assert.Single((await cli.RunAsync(node, "mcp list --key alice"))["grants"]!.AsArray())!["name"]}");

        async Task<JsonNode> Grant(string options)
        {
            var granted = await cli.RunAsync(node, $"mcp grant {options} --tool create_post --key alice");
            return granted["configuration"]!["mcpServers"]!["vivim"]!.DeepClone();
        }
    }

    [Fact]
    public async Task A_kill_between_sending_a_post_and_logging_its_outcome_posts_once()
    {
        await Start("3s");
        var alice = await McpUser.Register(node.Client);
        var client = await alice.Grant(AutonomyLevel.Autonomous);

        var interrupted = client.Call("create_post", new { text = "once" });
        await Eventually.Async(async () => (await node.Client.GetNonceAsync(alice.Person.Did)).NextFreeNonce > 1);
        await Restart();

        await Assert.ThrowsAnyAsync<HttpRequestException>(() => interrupted);
        var done = await client.Await(await client.Call("create_post", new { text = "once" }), "done");
        alice = alice with { Client = node.Client };
        Assert.Equal($"{done["result"]!["post"]}", Assert.Single(await alice.ListPosts()).Id);
        Assert.Equal(2u, Assert.Single(await alice.Grants.ListDecisionsAsync(new())).Decision.Attempts);
    }

    [Fact]
    public async Task A_restore_revives_no_revoked_token_and_finds_the_attributions_again()
    {
        await Start("250ms");
        var alice = await McpUser.Register(node.Client);
        var client = await alice.Grant(AutonomyLevel.Autonomous);
        await client.Call("create_post", new { text = "kept" });
        await new CliProcess(files).RunAsync(node, "backup create");

        await Restart(RestoreBackup);

        alice = alice with { Client = node.Client };
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.Send("tools/list")).Status);
        Assert.Equal(GrantState.Revoked, Assert.Single(await alice.Grants.ListAsync()).State);
        Assert.Single(await alice.Grants.ListDecisionsAsync(new()));
        Assert.Equal("agent", Assert.Single(await alice.ListPosts()).Through);
    }

    [Fact]
    public async Task A_sign_in_goes_on_after_a_kill_and_starts_anew_after_a_restore()
    {
        await Start("250ms");
        var alice = await McpUser.Register(node.Client);
        var client = await new OAuthClient(node.Http).Register();
        var code = await client.Consent(alice);
        await new CliProcess(files).RunAsync(node, "backup create");

        await Restart();
        var tokens = await client.Redeem(code);
        await client.Use(tokens).Call("read_feed");
        await Restart(RestoreBackup);

        Assert.Equal("invalid_grant", (await client.Redeem(code)).Error);
        Assert.Equal("invalid_grant", (await client.Refresh(tokens)).Error);
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.Use(tokens).Send("tools/list")).Status);
        Assert.Equal("Example", Assert.Single(await (alice with { Client = node.Client }).Grants.ListAsync()).Client.Name);
        Assert.Equal(HttpStatusCode.Found, (await client.Authorize()).Status);
    }

    private void RestoreBackup()
    {
        Directory.Move(files.Data, files.PathOf("lost"));
        new BackupRestore(BackupCheck.Chain).Restore(BackupFolder.List(files.PathOf("backups"))[0].Path, files.Data);
        Directory.Move(files.PathOf("lost/keys"), Path.Combine(files.Data, "keys"));
    }

    private async Task Start(string blockInterval) => node = await NodeProcess.StartAsync(new NodeStart(files)
    {
        Settings = $"genesis.block-interval = {blockInterval}\nworkers.backup.directory = \"{files.PathOf("backups")}\"",
        Arguments = ["--http-port", $"{httpPort}", "--grpc-port", "0"],
    });

    private async Task Restart(Action? meanwhile = null)
    {
        await node.KillAsync();
        await node.DisposeAsync();
        meanwhile?.Invoke();

        // The genesis is written, so the interval no longer matters.
        await Start("250ms");
    }
}
