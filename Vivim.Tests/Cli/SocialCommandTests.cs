using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Cli;

/// <summary>Posts, feeds and moderation, by the command line against a whole node that follows one labeler.</summary>
[SystemTest(SystemPart.Node)]
public sealed class SocialCommandTests : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;
    private Did labeler;

    private KeyStore Keys => new(folder.PathOf("keys"));

    public async ValueTask InitializeAsync()
    {
        using var key = Keys.Create("labeler");
        labeler = Vivim.Client.Person.DidOf(key.PublicKey);
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"), [],
            ("moderation.labelers", $"{labeler}"), ("genesis.block-interval", "250ms"), ("feeds.patience", "10s"));
        using var client = VivimClient.Connect(gateway.Grpc);
        await Task.WhenAll(client.As(key).RegisterAsync(), RegisterAsync("ann"), RegisterAsync("bob"), RegisterAsync("eve"));
    }

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task The_social_demo_passes_and_an_anchored_file_is_proven()
    {
        Assert.DoesNotContain("\"passed\":false", await RunAsync("demo social"), StringComparison.Ordinal);

        string[] files = [.. Enumerable.Range(0, 3).Select(i => folder.PathOf($"file{i}"))];
        foreach (var file in files) await File.WriteAllTextAsync(file, file);
        var anchor = await IdAsync($"anchor notes {string.Join(' ', files)} --key ann");
        await RunAsync($"genesis show -o {folder.PathOf("genesis")}");
        await RunAsync($"proof anchor {anchor} {string.Join(' ', files)} --item {files[2]} -o {folder.PathOf("proof")}");
        var proven = await RunAsync($"proof verify {folder.PathOf("proof")} --genesis {folder.PathOf("genesis")}");
        Assert.Contains($"is number 3 of the anchor {anchor}", proven, StringComparison.Ordinal);
        await RunAsync($"proof anchor {anchor} {files[1]} {files[0]} {files[2]} --item {files[2]}", "PROOF_REFUSED");
    }

    [Fact]
    public async Task A_followed_labelers_label_hides_a_post_until_the_appeal_is_granted()
    {
        var post = await IdAsync("post offer --key ann");
        await RunAsync($"label {post} spam --reason dislike --key eve");
        Assert.Equal((true, "LABEL_IGNORED"), await WhyAsync(post));

        await RunAsync($"report {post} spam --public --key bob");
        await RunAsync($"label {post} spam --reason advertising --key labeler");
        Assert.Empty(await TextsAsync("feed --public --key bob"));
        await RunAsync($"appeal {post} {labeler} spam --reason mine --key bob", "NOT_THE_AUTHOR");
        await RunAsync($"appeal {post} {labeler} spam --reason honest --key ann");
        Assert.Equal((false, "LABELED LABEL_IGNORED"), await WhyAsync(post));
        await RunAsync("preferences label spam warn --key eve");
        Assert.Contains("\"warnings\":[\"spam\"]", await RunAsync("search offer --key eve"), StringComparison.Ordinal);

        await RunAsync($"label {post} spam --undo --key labeler");
        Assert.Equal(["offer"], await TextsAsync("search offer --key bob"));
    }

    [Fact]
    public async Task A_mention_notifies_once_and_a_muted_person_not_at_all()
    {
        var post = await IdAsync("post 東京 --mention bob --key ann");
        await RunAsync($"edit {post} 東京へ --key ann");
        var reply = await IdAsync($"post 東京? --reply-to {post} --mention bob --key eve");
        await RunAsync("friend request bob --key ann");
        Assert.Equal(["friend-request", "mention", "mention"], await NotificationsAsync("kind"));

        await RunAsync("block eve --key bob");
        await RunAsync("friend accept ann --key bob");
        await RunAsync("notifications --mark-read --key bob");
        foreach (var worker in (string[])["feedagg", "notifmgr", "messageidx"])
            await RunAsync($"workers run {worker}-local rebuild --key {folder.PathOf("data/keys/operator.key")}");

        Assert.Equal(["True"], await NotificationsAsync("isRead"));
        Assert.Equal(["東京へ"], await TextsAsync("search 京 --key bob"));
        Assert.Equal(["東京へ", "東京?"], await TextsAsync($"thread {reply} --key ann"));
        Assert.Equal((false, "BLOCKED"), await WhyAsync(reply));
        Assert.Equal((false, "NOT_EXECUTED"), await WhyAsync(new string('0', 64)));
        await RunAsync($"thread {new string('0', 64)} --key bob", "POST_NOT_FOUND");
        await RunAsync($"post {new string('x', 60_000)} --key bob", "MALFORMED");
        await RunAsync("post a\eb --key bob", "MALFORMED");
    }

    [Fact]
    public async Task A_stream_resumes_at_its_cursor_and_a_deletion_unpins_only_what_was_pinned_for_the_post()
    {
        using var client = VivimClient.Connect(gateway.Grpc);
        using var key = Keys.Open("bob");
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var watched = client.Feeds(key).StreamAsync(V1.FeedKind.Public, "", default, watch: true, limit.Token).Take(2).ToListAsync();
        await RunAsync($"content put {Repository.PathOf("LICENSE")} --key ann");
        var post = await IdAsync($"post one --attach {Repository.PathOf("LICENSE")} --attach {Repository.PathOf("README.md")} --key ann");
        await RunAsync("post two --key eve");

        var posts = await watched;
        var resumed =
            client.Feeds(key).StreamAsync(V1.FeedKind.Public, "", Vivim.Protocol.Transactions.EventCursor.Parse(posts[1].Cursor), false);
        Assert.Equal(["one", "two", "two"], posts.Concat(await resumed.ToListAsync()).Select(one => one.Text));
        await RunAsync($"edit {post} uno --key ann", "HAS_ATTACHMENTS");
        await RunAsync($"edit {post} uno --detach --key ann");
        await RunAsync($"delete {post} --key ann");
        await Eventually.Async(async () => (await JsonAsync("content pins --key ann")).GetProperty("pins").GetArrayLength() == 1);
    }

    [Fact]
    public async Task A_seeded_chain_has_people_whom_a_visitor_reads_and_a_person_follows_by_a_short_DID()
    {
        var seeded = (await JsonAsync("demo seed")).GetProperty("newPosts").GetInt32();
        Assert.Equal(0, (await JsonAsync("demo seed")).GetProperty("newPosts").GetInt32());

        var authors = Each(await JsonAsync("feed --public"), "posts", "authorName");
        Assert.Equal(seeded, authors.Count);
        Assert.Equal(12, authors.Distinct().Count());
        Assert.Equal(["Tomás Ferreiro"], Each(await JsonAsync("search tomas"), "people", "name"));
        await RunAsync("feed", "KEY_NOT_FOUND");

        var mara = Each(await JsonAsync("people mara lind"), "people", "did").Single();
        await RunAsync("key new default");
        var asOnThePage = mara["did:vivim:".Length..][..17];
        Assert.Equal([mara], Each(await JsonAsync($"search {asOnThePage}"), "people", "did"));
        Assert.Equal("Mara Lindqvist", (await JsonAsync($"profile show {asOnThePage}")).GetProperty("name").GetString());

        await RunAsync("profile set Bob --key bob");
        await RunAsync($"follow {ShortDid.Label(mara, "Mara").Split(' ')[0]} --key bob");
        await RunAsync("follow did:vivim:baaaaaaaaaaaaaaaa --key bob", "NOT_REGISTERED");
        Assert.Equal("Bob", Each(await JsonAsync("notifications --key demo-mara"), "notifications", "actorName")[0]);

        var token = (await JsonAsync("token --key bob")).GetProperty("token").GetString();
        gateway.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var home = await gateway.Http.GetStringAsync(new Uri("/v1/posts?feed=FEED_KIND_HOME", UriKind.Relative));
        Assert.Equal([mara], Each(JsonElement.Parse(home), "posts", "author"));
    }

    [Fact]
    public async Task Only_a_development_chain_is_seeded()
    {
        await gateway.DisposeAsync();
        gateway = await InnerGateway.StartAsync(folder.PathOf("other"), [], ("genesis.chain-id", "our-town"));

        await RunAsync("demo seed", "NOT_A_DEVELOPMENT_CHAIN");

        Assert.False(Keys.Contains("demo-mara"));
    }

    private async Task RegisterAsync(string name)
    {
        await RunAsync($"key new {name}");
        await RunAsync($"id register --key {name}");
    }

    private async Task<(bool, string)> WhyAsync(string post)
    {
        var why = await JsonAsync($"why {post} --key bob");
        return (why.GetProperty("isShown").GetBoolean(), string.Join(' ', Each(why, "findings", "reason")));
    }

    private async Task<List<string>> NotificationsAsync(string field) =>
        Each(await JsonAsync("notifications --key bob"), "notifications", field);

    private async Task<List<string>> TextsAsync(string command) => Each(await JsonAsync(command), "posts", "text");

    private static List<string> Each(JsonElement json, string list, string field) =>
        [.. json.GetProperty(list).EnumerateArray().Select(item => $"{item.GetProperty(field)}")];

    private async Task<string> IdAsync(string command) => $"{(await JsonAsync(command)).GetProperty("transactionId")}";

    private async Task<JsonElement> JsonAsync(string command) => JsonElement.Parse(await RunAsync(command));

    /// <param name="reason">Why the command must fail, or null if it must succeed.</param>
    private async Task<string> RunAsync(string command, string? reason = null)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code =
            await new VivimCommand(Keys, output, error).RunAsync([.. command.Split(' '), "--json", "--node", gateway.Grpc.OriginalString]);
        Assert.True(
            reason is null ? code == 0 : $"{error}".Contains($"\"{reason}\"", StringComparison.Ordinal), $"{command}: {output}{error}");
        return output.ToString();
    }
}
