using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using ModelContextProtocol.Client;
using Vivim.Devices;
using Vivim.Faults.Providers;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Mcp;

namespace Vivim.Tests.Releases;

/// <summary>
/// Goes on with the story of Vivim.Tests/scripts/releases/story.py. Reading shows that the rows are there. Only writing shows that
/// the old keys, secrets and tokens still work.
/// </summary>
internal sealed class Continuation(ReleaseFixture fixture, NodeProcess node)
{
    private const string ProviderSecret = "sk-sealed-by-the-release";

    private readonly CliProcess cli = fixture.Cli;
    private readonly Dictionary<string, string> facts = fixture.Recording.Facts;

    /// <summary>It changes the recorded answers, so call it last.</summary>
    public async Task RunAsync()
    {
        var address = new Uri(facts["provider"]);
        await using var provider = await FakeProvider.StartAsync(address.Host, address.Port);
        if (fixture.IsAtLeast("0.1.0c"))
        {
            await AssertNodeHasCopiesAsync();
            await AssertMessagesGoOnAsync();
            await AssertAgentsGoOnAsync();
        }

        if (fixture.IsAtLeast("0.2.0"))
        {
            await AssertModerationHoldsAsync();
            await AssertSignInHoldsAsync();
            await cli.RunAsync(node, "audit verify @segments --genesis @genesis");
        }

        await cli.RunAsync(node, "follow bob --key ann");
        Assert.Equal(1, (int?)(await cli.RunAsync(node, "followers bob"))["total"]);
        if (fixture.IsAtLeast("0.1.0b"))
        {
            await cli.RunAsync(node, "id recover ann2 --recovery @ann.recovery");
            await cli.RunAsync(node, "post again --key ann2");

            // The provider sees the secret only if the sealed key opens.
            var requests = provider[ProviderSecret].Requests;
            await cli.RunAsync(node, "ai ask again --model gpt-4o-mini");
            Assert.Equal(requests + 1, provider[ProviderSecret].Requests);
        }

        Assert.True((bool?)(await cli.RunAsync(node, "chain verify --genesis @genesis"))["matches"]);
        var proof = await cli.RunAsync(null, "proof verify @proof --genesis @genesis");
        Assert.True((bool?)proof["claims"]?[0]?["exists"]);
        Assert.Empty(MetricNames.FindBreaks(fixture.Recording.Metrics, await MetricNames.ScrapeAsync(node)));
    }

    /// <summary>Days or years after the recording, a deletion has run out, and the bot's folder still opens.</summary>
    public async Task RunOnTodaysClockAsync()
    {
        var today = new CliProcess(fixture.Files);
        await today.RunAsync(node, "post later --key bob");
        var refusal = await today.FailAsync(node, "id recover hal2 --recovery @hal.recovery");
        Assert.Contains("UNDO_TOO_LATE", refusal, StringComparison.Ordinal);

        using var bot = await Account.OpenAsync(new() { Node = node.Grpc, Folder = fixture.Files.PathOf("bot") });
        Assert.Equal(facts["bot"], $"{bot.Did}");
        Assert.Equal(["You said: ping", "ping"], bot.Messages.List().Select(one => one.Text).Order(StringComparer.Ordinal));
        await today.RunAsync(node, $"message {bot.Did} again --key cat");
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var unanswered = await bot.Messages.InboxAsync(timeout.Token).FirstAsync(timeout.Token);
        Assert.Equal("again", unanswered.Text);
    }

    /// <summary>A device answers from its own folder, so only a new one shows what the node has kept.</summary>
    private async Task AssertNodeHasCopiesAsync()
    {
        using var files = new NodeFiles();
        File.Copy(fixture.Files.PathOf("config/vivim/keys/ann"), files.PathOf("ann"));
        var device = new CliProcess(files) { Environment = fixture.Clock };

        await device.RunAsync(node, "sync --key @ann");

        var drafts = (await device.RunAsync(node, "draft list --key @ann"))["drafts"]!.AsArray();
        Assert.Equal(["trip"], drafts.Select(draft => $"{draft!["name"]}"));
        await device.AwaitAsync(node, "messages --key @ann", "lunch");
    }

    private async Task AssertMessagesGoOnAsync()
    {
        await cli.RunAsync(node, "message bob dinner --key ann");
        await cli.AwaitAsync(node, "messages ann --key bob", "dinner");

        // An invitation that was open at the upgrade brings what is written after it, and nothing from before.
        await cli.RunAsync(node, "message circle:hikers maps --key bob");
        await cli.RunAsync(node, "circle join hikers --key cat");
        await cli.RunAsync(node, "messages --key bob");
        await cli.AwaitAsync(node, "messages circle:hikers --key ann", "maps");
        var shown = await cli.AwaitAsync(node, "messages circle:hikers --key cat", "maps");
        Assert.DoesNotContain("boots", $"{shown}", StringComparison.Ordinal);

        var imported = await cli.RunAsync(node, "account import @export --key ann");
        Assert.Equal(1, (int?)imported["posts"]);
        Assert.Empty(imported["missing"]!.AsArray());
    }

    private async Task AssertAgentsGoOnAsync()
    {
        var transport = new HttpClientTransport(new()
        {
            Endpoint = new Uri(node.Http, "mcp"),
            AdditionalHeaders = new Dictionary<string, string> { ["Authorization"] = $"Bearer {facts["grantToken"]}" },
        });
        await using var client = await McpClient.CreateAsync(transport);
        Assert.Contains(await client.ListToolsAsync(), tool => tool.Name == "create_post");
        Assert.Matches("STATE_DONE", $"{await cli.RunAsync(node, "chat ask heron --key ann")}");
        Assert.True((bool?)(await cli.RunAsync(node, "audit"))["passed"]);
    }

    private async Task AssertModerationHoldsAsync()
    {
        Assert.Contains("TAKEN_DOWN", await cli.FailAsync(node, "content put @forbidden --key bob"), StringComparison.Ordinal);
        Assert.Contains("NOT_A_RESIDENT", await cli.FailAsync(node, "post back --key dan"), StringComparison.Ordinal);
    }

    private async Task AssertSignInHoldsAsync()
    {
        var tokens = new OAuthAnswer(HttpStatusCode.OK, $"{new JsonObject { ["refresh_token"] = facts["refreshToken"] }}", null);
        // The token's resource has the port of the recording.
        var client = new OAuthClient(node.Http) { Id = facts["oauthClient"] }.With("resource", null);
        var refreshed = await client.Refresh(tokens);
        Assert.StartsWith("vmcp_", refreshed["access_token"], StringComparison.Ordinal);

        // A browser's subscription is bound to this key. The request is one empty frame of gRPC-Web.
        const int FrameHeaderBytes = 5;
        using var http = new HttpClient();
        using var frame = new ByteArrayContent(new byte[FrameHeaderBytes]);
        frame.Headers.ContentType = new MediaTypeHeaderValue("application/grpc-web+proto");
        http.DefaultRequestHeaders.Authorization = new("Bearer", $"{(await cli.RunAsync(node, "token --key bob"))["token"]}");
        using var answer = await http.PostAsync(new Uri(node.Http, "vivim.v1.WebPush/GetPushKey"), frame);
        var recorded = Convert.FromBase64String(facts["pushKeyAnswer"]);
        Assert.NotEmpty(recorded);
        Assert.Equal(recorded, (await answer.Content.ReadAsByteArrayAsync()).Skip(FrameHeaderBytes).Take(recorded.Length));
    }
}
