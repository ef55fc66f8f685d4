using System.Text.Json;
using System.Xml.Linq;
using Google.Protobuf;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Feeds;
using Vivim.Tests.Social.LinkCards;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Cli;

/// <summary>A post's fields, reposts and blocks, from the command line to the API and to other sites.</summary>
[SystemTest(SystemPart.Node)]
public sealed class PostMeaningTests(PostMeaningTests.Town town) : IClassFixture<PostMeaningTests.Town>
{
    [Fact]
    public async Task A_post_has_its_warning_tags_mention_card_and_size_and_an_edit_follows_the_text()
    {
        var ann = await town.JoinAsync();
        var bob = await town.JoinAsync();
        var picture = Repository.PathOf("Vivim.Tests/fixtures/media/tagged.png");
        var link = $"{town.Site.Root}/article";

        var id = await ann.PostAsync($"CW: not one. #Herons at {link}, @{bob.Did}", "--warning", "birds", "--attach", picture);

        var post = await town.FindAsync(id);
        Assert.Equal(("birds", "Herons", $"{bob.Did}"), (post.ContentWarning, post.Tags.Single(), post.Mentions.Single()));
        Assert.StartsWith("CW: not one.", post.Text, StringComparison.Ordinal);
        Assert.Equal((link, "Herons & <b>weirs</b>"), (post.Card.Url, post.Card.Title));
        Assert.True(post.Attachments[0] is { Width: > 0, Height: > 0 } && post.Document.IsEmpty);
        Assert.Contains(id, await bob.RunAsync("feed", "#herons"), StringComparison.Ordinal);
        Assert.Contains(id, await bob.RunAsync("search", "weirs", "--from", $"{ann.Did}"), StringComparison.Ordinal);
        await bob.RunAsync("follow-tag", "#HERONS");
        Assert.Contains(id, await bob.RunAsync("feed"), StringComparison.Ordinal);

        await ann.RunAsync("edit", id, $"Still at {link}", "--detach");
        var edited = await town.FindAsync(id);
        Assert.Equal(("birds", post.Card, 0, 0), (edited.ContentWarning, edited.Card, edited.Tags.Count, edited.Mentions.Count));
        await ann.RunAsync("edit", id, "Gone", "--mention", $"{bob.Did}");
        edited = await town.FindAsync(id);
        Assert.Equal((null, $"{bob.Did}"), (edited.Card, edited.Mentions.Single()));
        Assert.Null((await town.FindAsync(await ann.PostAsync(link, "--no-card"))).Card);
        Assert.Null((await town.FindAsync(await ann.PostAsync($"{town.Site.Root}/missing"))).Card);
    }

    [Fact]
    public async Task A_post_for_friends_gets_no_card_and_its_mention_reaction_and_muted_words_count()
    {
        var ann = await town.JoinAsync();
        var bob = await town.JoinAsync();
        await ann.RunAsync("friend", "request", $"{bob.Did}");
        await bob.RunAsync("friend", "accept", $"{ann.Did}");
        await bob.RunAsync("messages");
        var before = town.Site.Requests.Count;

        await ann.RunAsync("post", $"C++ at {town.Site.Root}/article?secret @{bob.Did}", "--to", "friends");
        var mention = (await bob.ListNotificationsAsync()).Single(one => $"{one.GetProperty("kind")}" == "mention");
        var post = $"{mention.GetProperty("post")}";
        await bob.RunAsync("react", post, "🎉");

        var reaction = (await ann.ListNotificationsAsync()).Single(one => $"{one.GetProperty("kind")}" == "reaction");
        Assert.Equal([$"{bob.Did}", post, "🎉"], ((string[])["actor", "post", "emoji"]).Select(name => $"{reaction.GetProperty(name)}"));
        Assert.Equal(before, town.Site.Requests.Count);
        await bob.RunAsync("mute-word", "c");
        Assert.Contains(post, await bob.RunAsync("feed"), StringComparison.Ordinal);
        await bob.RunAsync("mute-word", "c++");
        Assert.DoesNotContain(post, await bob.RunAsync("feed"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_names_an_empty_quote_is_refused_by_the_node_and_sent_to_the_original_by_the_command_line()
    {
        var ann = await town.JoinAsync();
        var bob = await town.JoinAsync();
        var original = await ann.PostAsync("Who has a ladder?");
        var repost = (await bob.SubmitAsync(nonce => EarlyDocument.Write(bob.Did, nonce, ""), quote: original)).TransactionId;
        Assert.Equal("Who has a ladder?", (await town.FindAsync(repost)).Original.Text);

        var reaction = new V1.React { Post = ByteString.CopyFrom(Convert.FromHexString(repost)), Emoji = "👍" };
        var refusal = await Assert.ThrowsAsync<VivimException>(() => bob.ExecuteAsync(new() { React = reaction }));
        await bob.PostAsync("I have one", "--reply-to", repost);
        await bob.RunAsync("react", repost);
        await ann.RunAsync("repost", repost);

        var post = await town.FindAsync(original);
        Assert.Equal(("POST_IS_REPOST", original), (refusal.Reason, refusal.Metadata.Post));
        Assert.Equal((1u, 2u, 0u, 1u), (post.Replies, post.Reposts, post.Quotes, post.Reactions.Single().Count));
        await bob.RunAsync("react", repost, "--undo");
        Assert.Empty((await town.FindAsync(original)).Reactions);
    }

    [Fact]
    public async Task A_post_whose_document_the_node_holds_and_cannot_read_is_refused_with_the_cause()
    {
        var ann = await town.JoinAsync();

        await AssertRefusedAsync("not a VIVIM document", _ => "plain text"u8.ToArray());
        await AssertRefusedAsync("control characters", nonce => EarlyDocument.Write(ann.Did, nonce, "two\r\nlines"));
        await AssertRefusedAsync("nonce", nonce => EarlyDocument.Write(ann.Did, nonce + 1, "stale"));
        await AssertRefusedAsync("at most 16384 bytes", _ => new byte[20_000]);

        async Task AssertRefusedAsync(string cause, Func<ulong, byte[]> write) => Assert.Contains(
            cause, (await Assert.ThrowsAsync<VivimException>(() => ann.SubmitAsync(write))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_kind_of_block_has_its_reach_and_one_command_lifts_them()
    {
        var ann = await town.JoinAsync();
        var eve = await town.JoinAsync();
        var post = await ann.PostAsync("First");
        await eve.RunAsync("follow", $"{ann.Did}");
        await eve.PostAsync("Rude", "--reply-to", post);

        await ann.RunAsync("block", $"{eve.Did}", "--quiet");
        await AssertVisitorSeesAsync(replies: 1, followers: 1);
        await ann.RunAsync("block", $"{eve.Did}");
        await AssertVisitorSeesAsync(replies: 0, followers: 0);
        using var folder = new TemporaryFolder();
        await eve.RunAsync("account", "export", folder.PathOf("export"));
        Assert.Contains("Rude", await File.ReadAllTextAsync(folder.PathOf("export/posts.json")), StringComparison.Ordinal);
        await ann.RunAsync("block", $"{eve.Did}", "--undo");
        await AssertVisitorSeesAsync(replies: 1, followers: 1);

        await ann.RunAsync("block", $"{eve.Did}", "--public");
        Assert.Contains("BLOCKED", await eve.FailAsync("post", "Again", "--reply-to", post), StringComparison.Ordinal);
        await ann.RunAsync("block", $"{eve.Did}", "--undo");
        await AssertVisitorSeesAsync(replies: 1, followers: 0);
        await eve.RunAsync("follow", $"{ann.Did}");

        async Task AssertVisitorSeesAsync(uint replies, int followers)
        {
            var listed = await town.Client.ListFollowersAsync(ann.Did);
            Assert.Equal(replies, (await town.FindAsync(post)).Replies);
            Assert.Equal((followers, (uint)followers), (listed.Followers.Count, listed.Total));
        }
    }

    [Fact]
    public async Task Other_sites_get_a_posts_context_behind_many_reposts()
    {
        var ann = await town.JoinAsync();
        var bot = await town.JoinAsync();
        var folder = Repository.PathOf("Vivim.Tests/fixtures/media");
        await bot.RunAsync("profile", "set", "helpdesk", "--agent");
        var quoted = await ann.PostAsync("Close the library");
        var own = await bot.PostAsync(
            "--quote", quoted, "--attach", $"{folder}/tagged.heic", "--attach", $"{folder}/tagged.png", "--alt", "A heron");
        for (var i = 0; i < 20; i++) await bot.RunAsync("repost", await ann.PostAsync($"Note {i}"));

        var feed = XDocument.Parse(await town.Gateway.Http.GetStringAsync($"/profile/{bot.Did}/feed.atom")).Root!;
        var entry = $"{feed.Elements(feed.Name.Namespace + "entry").Single()}";
        var page = await town.Gateway.Http.GetStringAsync($"/post/{own}");
        Assert.Equal("helpdesk [AI]", feed.Element(feed.Name.Namespace + "title")!.Value);
        Assert.All([quoted, "A heron"], part => Assert.Contains(part, entry, StringComparison.Ordinal));
        Assert.Contains($"{(await town.FindAsync(own)).Attachments[1].Cid}\" />", page, StringComparison.Ordinal);
    }

    /// <summary>One node, which may fetch cards from one site.</summary>
    public sealed class Town : IAsyncLifetime
    {
        private readonly TemporaryFolder folder = new();
        private int count;

        internal LinkedSite Site { get; private set; } = null!;

        internal InnerGateway Gateway { get; private set; } = null!;

        internal VivimClient Client { get; private set; } = null!;

        internal KeyStore Keys => new(folder.PathOf("keys"));

        public async ValueTask InitializeAsync()
        {
            Site = await LinkedSite.StartAsync();
            Gateway = await InnerGateway.StartAsync(
                folder.PathOf("data"),
                [],
                ("feeds.link-cards", "true"), ("testing.link-card-ports", $"{Site.Port}"), ("feeds.patience", "10s"));
            Client = VivimClient.Connect(Gateway.Grpc);
        }

        public async ValueTask DisposeAsync()
        {
            Client.Dispose();
            await Gateway.DisposeAsync();
            await Site.DisposeAsync();
            folder.Dispose();
        }

        internal async Task<Resident> JoinAsync()
        {
            var name = $"person{++count}";
            using var key = Keys.Create(name);
            var person = Client.As(key);
            await person.RegisterAsync();
            return new Resident(this, name, person.Did);
        }

        internal async Task<V1.FeedPost> FindAsync(string id) => (await Client.PublicFeeds().FindAsync(Hash256.FromHex(id)))!;
    }

    internal sealed record Resident(Town Town, string Key, Did Did)
    {
        public Task<string> RunAsync(params string[] words) => RunAsync(words, mustSucceed: true);

        public Task<string> FailAsync(params string[] words) => RunAsync(words, mustSucceed: false);

        public async Task<string> PostAsync(params string[] words) =>
            $"{JsonElement.Parse(await RunAsync(["post", .. words])).GetProperty("transactionId")}";

        public async Task<List<JsonElement>> ListNotificationsAsync() =>
            [.. JsonElement.Parse(await RunAsync("notifications")).GetProperty("notifications").EnumerateArray()];

        public async Task<V1.TransactionReceipt> ExecuteAsync(V1.TransactionBody action)
        {
            using var key = Town.Keys.Open(Key);
            return await Town.Client.As(key).ExecuteAsync(action);
        }

        /// <summary>Posts as 0.2.0 does: it uploads a document, and then submits the transaction.</summary>
        public async Task<V1.TransactionReceipt> SubmitAsync(Func<ulong, byte[]> write, string quote = "")
        {
            using var key = Town.Keys.Open(Key);
            var document = write((await Town.Client.GetNonceAsync(Did)).NextFreeNonce);
            await Town.Client.Content(key).PutAsync(new MemoryStream(document));
            var files = new PostFiles(Cid.Of(CidCodec.Raw, document), []).ToMessage();
            return await ExecuteAsync(new() { Post = new() { Files = files, Quote = ByteString.CopyFrom(Convert.FromHexString(quote)) } });
        }

        private async Task<string> RunAsync(string[] words, bool mustSucceed)
        {
            using var output = new StringWriter();
            using var error = new StringWriter();
            var code = await new VivimCommand(Town.Keys, output, error)
                .RunAsync([.. words, "--key", Key, "--json", "--node", Town.Gateway.Grpc.OriginalString]);
            Assert.True(mustSucceed == (code == 0), $"{string.Join(' ', words)}: {output}{error}");
            return mustSucceed ? $"{output}" : $"{error}";
        }
    }
}
