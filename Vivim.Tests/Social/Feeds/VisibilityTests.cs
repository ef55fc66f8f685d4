using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using static Vivim.Tests.Social.Feeds.FeedChain;

namespace Vivim.Tests.Social.Feeds;

/// <summary>Reposts, muted words, the control of threads and deleted accounts, as feeds show them.</summary>
public sealed class VisibilityTests : IDisposable
{
    private static readonly Feed Public = new(FeedKind.Public);

    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 3);
    private readonly FeedNode node;

    public VisibilityTests() => node = new FeedNode(folder.PathOf("feeds.db"), chain);

    private Person Ann => chain.Persons[0];

    private Person Bob => chain.Persons[1];

    private Person Cy => chain.Persons[2];

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task An_empty_quote_is_a_repost_until_it_is_deleted()
    {
        var post = chain.Post(Ann, "The ferry is late");
        var repost = Publish(Bob, "", quote: post);
        var quote = Publish(Cy, "Again", quote: post);

        var forBob = await Find(Bob, post);
        var notifications = await Notifications(FeedNode.ViewerOf(Ann));
        Assert.Equal((1u, 1u, $"{repost}"), (forBob.Quotes, forBob.Reposts, forBob.OwnRepost));
        Assert.Empty((await Find(Cy, post)).OwnRepost);
        Assert.True((await Find(Cy, repost)).IsRepost);
        Assert.False((await Find(Cy, quote)).IsRepost);
        Assert.Equal([null, post], notifications.Select(one => one.Reposted));

        chain.Send(Bob, new() { DeletePost = new() { Post = BytesOf(repost) } });
        forBob = await Find(Bob, post);
        Assert.Equal((0u, ""), (forBob.Reposts, forBob.OwnRepost));
    }

    [Fact]
    public async Task A_notification_has_the_reaction_and_its_time()
    {
        var post = chain.Post(Ann, "Our old dog has died");
        var reacted = chain.Send(Bob, new() { React = new() { Post = BytesOf(post), Emoji = "😢" } });
        chain.Post(Cy, "Later");

        var notification = Assert.Single(await Notifications(FeedNode.ViewerOf(Ann)));

        Assert.Equal("😢", notification.Emoji);
        Assert.Equal(Ledger.TestChain.GenesisTime + (1_000 * (long)reacted.Height), notification.TimeMs);
    }

    [Theory]
    [InlineData("cat", "My CAT sleeps", true)]
    [InlineData("cat", "A category", false)]
    [InlineData("#Election", "The election is near", false)]
    [InlineData("world cup", "The World-Cup final", true)]
    [InlineData("world cup", "A cup for the world", false)]
    [InlineData("viet", "Tiếng Việt", false)]
    [InlineData("猫", "黒猫です", true)]
    [InlineData("黒猫", "あの黒猫です", true)]
    [InlineData("黒猫", "猫は黒い", false)]
    [InlineData("🕷", "Look🕷️!", true)]
    [InlineData("https://spoiler.example", "See spoiler.example/end", true)]
    [InlineData("\"a' OR 1", "Something else", false)]
    public async Task A_muted_word_hides_posts_reposts_and_notifications_of_others(string word, string text, bool isHidden)
    {
        var own = chain.Post(Ann, text);
        var reply = Publish(Bob, text, replyTo: own);
        var repost = Publish(Cy, "", quote: reply);
        var viewer = FeedNode.ViewerOf(Ann, [new() { Kind = PreferenceKind.MuteWord, Name = word, Value = "on" }]);

        var findings = (await Explain(viewer, repost)).Findings;
        Assert.Equal(isHidden ? [own] : [repost, reply, own], await List(viewer, Public));
        Assert.Equal(isHidden ? 0 : 1, (await Notifications(viewer)).Count);
        Assert.Equal(isHidden ? ["MUTED_WORD"] : [], findings.Select(finding => finding.Reason));
        Assert.Equal([own, reply], await List(viewer, new Feed(FeedKind.Thread, own)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("?!")]
    [InlineData("two\nlines")]
    public void A_muted_word_needs_a_word(string word) => Assert.Throws<CallRefusedException>(
        () => Viewer.Require(new() { Kind = PreferenceKind.MuteWord, Name = word, Value = "on" }));

    [Fact]
    public async Task A_hidden_reply_reaches_only_the_two_authors_also_after_a_rebuild()
    {
        var post = chain.Post(Ann, "First");
        var reply = Publish(Bob, "Rude", replyTo: post);
        var thread = new Feed(FeedKind.Thread, post);
        Assert.Equal(1u, (await Find(Cy, post)).Replies);

        chain.Send(Ann, new() { HideReply = new() { Reply = BytesOf(reply) } });
        await AssertHidden();
        await node.Posts.Discard(default);
        await AssertHidden();

        chain.Send(Ann, new() { UnhideReply = new() { Reply = BytesOf(reply) } });
        Assert.Equal([post, reply], await List(FeedNode.ViewerOf(Cy), thread));
        Assert.False((await Find(Ann, reply)).IsHidden);

        async Task AssertHidden()
        {
            Assert.Equal([post], await List(FeedNode.ViewerOf(Cy), thread));
            Assert.Equal([post], await List(FeedNode.ViewerOf(Ann), Public));
            Assert.Equal([post, reply], await List(FeedNode.ViewerOf(Ann), thread));
            Assert.Equal([reply, post], await List(FeedNode.ViewerOf(Bob), Public));
            Assert.Empty(await node.Queries.FindPosts(FeedNode.ViewerOf(Cy), [reply], default));
            Assert.Empty(await Notifications(FeedNode.ViewerOf(Ann)));
            Assert.True((await Find(Bob, reply)).IsHidden);
            Assert.Equal(0u, (await Find(Cy, post)).Replies);
            Assert.Equal("HIDDEN", (await Explain(FeedNode.ViewerOf(Cy), reply)).Findings.Single().Reason);
        }
    }

    [Fact]
    public async Task Every_post_of_a_thread_tells_whether_the_reader_may_reply()
    {
        var post = chain.Post(Ann, "First");
        var reply = Publish(Cy, "Early", replyTo: post);
        Assert.False((await Find(Cy, reply)).IsReplyRefused);

        chain.Send(Ann, new() { Follow = new() { Followee = $"{Bob.Did}" } });
        chain.Send(Ann, new() { LimitReplies = new() { Post = BytesOf(post), Limit = ReplyLimit.Followed } });

        var forCy = await Find(Cy, reply);
        Assert.Equal((ReplyLimit.Followed, $"{post}", $"{Ann.Did}"), (forCy.ReplyLimit, forCy.Thread, forCy.ThreadAuthor));
        Assert.True(forCy.IsReplyRefused);
        Assert.False((await Find(Bob, reply)).IsReplyRefused);
        Assert.False((await Find(Ann, post)).IsReplyRefused);
    }

    [Fact]
    public async Task A_deleted_account_is_left_out_of_feeds_counts_profiles_and_files()
    {
        var picture = Cid.Of(CidCodec.Raw, "picture"u8);
        var post = chain.Post(Ann, "First");
        var files = chain.Files(Bob, "Goodbye", picture);
        var reply = chain.Send(Bob, new() { Post = new() { Files = files, ReplyTo = BytesOf(post) } }).TransactionId;
        chain.Send(Bob, new() { React = new() { Post = BytesOf(post), Emoji = "👍" } });
        chain.Send(Bob, new() { SetProfile = new() { Files = chain.EarlyFiles(Bob, "Bob") } });
        var people = new PeopleQueries(node.Store, node.Queries);
        Assert.Equal(1u, (await Find(Cy, post)).Replies);
        Assert.Equal("Bob", (await people.GetProfiles("", [Bob.Did], default))[0].Name);

        chain.Send(Bob, new() { DeleteAccount = new() });

        var shown = await Find(Cy, post);
        var profile = (await people.GetProfiles("", [Bob.Did], default))[0];
        Assert.Equal((0u, 0), (shown.Replies, shown.Reactions.Count));
        Assert.Equal((true, ""), (profile.IsDeleted, profile.Name));
        Assert.Equal([post], await List(FeedNode.ViewerOf(Cy), Public));
        Assert.Empty(await Notifications(FeedNode.ViewerOf(Ann)));
        Assert.Empty(await people.Search(FeedNode.ViewerOf(Cy), "bob", 10, default));
        Assert.Equal("ACCOUNT_DELETED", (await Explain(FeedNode.ViewerOf(Cy), reply)).Findings.Single().Reason);
        Assert.Null(await node.Store.FindDocument(Cid.Parse(files.Document), default));
        Assert.True(await node.Store.IsWithdrawn(Cid.Parse(files.Document), default));
        Assert.False((await node.Store.FindUse(picture, default)).IsCacheable);

        var endMs = chain.TimeOf(chain.Height) + (72 * 3_600_000L);
        Assert.Empty(await node.Store.ReadForWorker(feeds => DeletionTable.ListDue(feeds, endMs), default));
        Assert.Equal([Bob.Did], await node.Store.ReadForWorker(feeds => DeletionTable.ListDue(feeds, endMs + 1), default));
    }

    [Theory]
    [InlineData("CW: Spiders \n\nA big one", "Spiders", "A big one")]
    [InlineData("CW: Spiders", "Spiders", "")]
    [InlineData("CW:  \nPlain", "", "CW:  \nPlain")]
    [InlineData("First\nCW: Spiders", "", "First\nCW: Spiders")]
    public void A_content_warning_is_the_first_line(string text, string warning, string body) =>
        Assert.Equal(new ContentWarning(warning, body), ContentWarning.Parse(text));

    private Hash256 Publish(Person author, string text, Hash256? replyTo = null, Hash256? quote = null) => chain.Send(
        author, new() { Post = new() { Files = chain.Files(author, text), ReplyTo = BytesOf(replyTo), Quote = BytesOf(quote) } })
        .TransactionId;

    private async Task<FeedPost> Find(Person reader, Hash256 id)
    {
        await node.CatchUp();
        var viewer = FeedNode.ViewerOf(reader);
        var found = await node.Queries.FindPosts(viewer, [id], default);
        return (await new PeopleQueries(node.Store, node.Queries).NameAuthors(viewer, found, default)).Single();
    }

    private async Task<List<Hash256>> List(Viewer viewer, Feed feed)
    {
        await node.CatchUp();
        return [.. (await node.Read(viewer, feed)).Select(post => post.Id)];
    }

    private async Task<IReadOnlyList<NotificationView>> Notifications(Viewer viewer)
    {
        await node.CatchUp();
        return (await node.Queries.Notifications(viewer, null, 10, default)).Items;
    }

    private async Task<Explanation> Explain(Viewer viewer, Hash256 id)
    {
        await node.CatchUp();
        return (await node.Queries.Explain(viewer, id, default))!;
    }
}
