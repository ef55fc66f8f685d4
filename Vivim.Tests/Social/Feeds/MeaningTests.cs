using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using Vivim.Storage.Sqlite;
using static Vivim.Tests.Social.Feeds.FeedChain;

namespace Vivim.Tests.Social.Feeds;

/// <summary>Reposts of both kinds, hashtags, edited mentions and blocks, as feeds show them.</summary>
public sealed class MeaningTests : IDisposable
{
    private static readonly Feed Public = new(FeedKind.Public);

    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 3, rulesVersion: 5);
    private FeedNode node;

    public MeaningTests() => node = new FeedNode(folder.PathOf("feeds.db"), chain);

    private Person Ann => chain.Persons[0];

    private Person Bob => chain.Persons[1];

    private Person Cy => chain.Persons[2];

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repost_shows_with_its_original_and_only_where_that_does(bool isEmptyQuote)
    {
        var post = chain.Post(Ann, "The ferry leaves at nine");
        var repost = chain.Send(Bob, isEmptyQuote
            ? new() { Post = new() { Files = chain.EarlyFiles(Bob, ""), Quote = BytesOf(post) } }
            : new() { Repost = new() { Post = BytesOf(post) } }).TransactionId;
        var reader = FeedNode.ViewerOf(Cy);
        await node.CatchUp();
        await node.Texts.Discard(default);
        await node.CatchUp();

        var shown = (await node.Read(reader, Public))[0];
        Assert.Equal((repost, true, false, null), (shown.Id, shown.IsRepost, shown.IsPending, shown.Problem));
        Assert.Equal(("The ferry leaves at nine", 1, 0), (shown.Original!.Document!.Text, shown.Original.Reposts, shown.Original.Quotes));
        Assert.Equal(post, (await node.Queries.ThreadOf(reader, repost, default)).Subject);
        Assert.Equal(isEmptyQuote ? [post] : [], (await node.Store.FindEarlyReposts([post, repost], default)).Values);
        Assert.Empty(await List(FeedNode.ViewerOf(Cy, [Prefer(PreferenceKind.Mute, $"{Ann.Did}")]), Public));
        Assert.Empty(await List(FeedNode.ViewerOf(Cy, [Prefer(PreferenceKind.MuteWord, "ferry")]), Public));

        chain.Send(Ann, new() { DeletePost = new() { Post = BytesOf(post) } });
        Assert.Empty(await List(reader, Public));
        Assert.True((await node.Queries.FindPosts(reader, [repost], default)).Single().Original!.Record.IsDeleted);
    }

    [Fact]
    public async Task A_quote_that_is_edited_to_nothing_stays_a_quote()
    {
        var post = chain.Post(Ann, "First");
        var quote = chain.Send(Bob, new() { Post = new() { Files = chain.Files(Bob, "So"), Quote = BytesOf(post) } }).TransactionId;
        chain.Send(Bob, new() { EditPost = new() { Post = BytesOf(quote), Files = chain.Files(Bob, "") } });
        await node.CatchUp();

        var shown = await node.Read(FeedNode.ViewerOf(Cy), Public);
        Assert.Equal((false, 1, 0), (shown[0].IsRepost, shown[1].Quotes, shown[1].Reposts));
    }

    [Fact]
    public async Task Hashtags_match_only_tags_and_combine_with_words_and_an_author()
    {
        var plain = chain.Post(Ann, "A review of scifi, not #romance");
        var early = chain.Send(Ann, new() { Post = new() { Files = chain.EarlyFiles(Ann, "CW: end\n\nDune #SciFi #review") } })
            .TransactionId;
        var bobs = chain.Post(Bob, "Solaris #ＳＣＩＦＩ #chó");
        var reader = FeedNode.ViewerOf(Cy);

        Assert.Equal([bobs, early], await List(reader, FeedQueries.Tag("#scifi")));
        Assert.Equal([bobs, early, plain], await List(reader, FeedQueries.Search("scifi")));
        Assert.Equal([early], await List(reader, FeedQueries.Search("#review, #scifi")));
        Assert.Equal([bobs], await List(reader, FeedQueries.Search("#scifi solaris")));
        Assert.Equal([early, plain], await List(reader, FeedQueries.Search($"scifi from:{Ann.Did}")));
        Assert.Equal([early], await List(reader, FeedQueries.Search($"from:{Ann.Did} #scifi")));
        Assert.Empty(await List(reader, FeedQueries.Tag("cho")));
        Assert.Empty(await List(reader, FeedQueries.Tag("\u3164")));
        Assert.Throws<CallRefusedException>(() => FeedQueries.Tag("two words"));

        chain.Send(Bob, new() { EditPost = new() { Post = BytesOf(bobs), Files = chain.Files(Bob, "Solaris") } });
        Assert.Equal([early], await List(reader, FeedQueries.Tag("scifi")));
    }

    [Fact]
    public async Task A_followed_tag_joins_the_home_feed_also_behind_many_hidden_posts()
    {
        var tagged = chain.Post(Ann, "#猫 #cats");
        var own = chain.Post(Cy, "Mine");
        chain.Post(Ann, "猫");
        for (var i = 0; i < 8; i++) chain.Post(Bob, "#cats");
        Preference[] preferences =
            [Prefer(PreferenceKind.FollowTag, "猫"), Prefer(PreferenceKind.FollowTag, "Cats"), Prefer(PreferenceKind.Mute, $"{Bob.Did}")];
        var reader = FeedNode.ViewerOf(Cy, preferences);
        var home = new Feed(FeedKind.Home, Cy.Did.Identifier);

        Assert.Equal([own, tagged], await List(reader, home));
        Assert.Equal([own, tagged], (await node.Queries.Posts(reader, home, null, size: 2, default)).Items.Select(post => post.Id));
        Assert.Equal([tagged, own], (await node.Queries.Since(reader, home, default, size: 5, default)).Items.Select(post => post.Id));
    }

    [Theory]
    [InlineData("حديقة", "جلسنا في الحديقة")]
    [InlineData("ספרייה", "נפגשנו בספרייה")]
    public async Task A_word_is_found_behind_its_article(string query, string text) =>
        Assert.Equal([chain.Post(Ann, text)], await List(FeedNode.ViewerOf(Cy), FeedQueries.Search(query)));

    [Fact]
    public async Task An_edit_notifies_whom_it_adds_as_news_and_takes_back_whom_it_drops()
    {
        var post = chain.Send(Ann, new() { Post = new() { Files = chain.Files(Ann, "Thanks"), Mentions = { $"{Bob.Did}" } } })
            .TransactionId;
        await node.CatchUp();
        var added = Edit(new MentionList { Persons = { $"{Cy.Did}" } });
        await node.CatchUp();
        Edit(mentions: null);
        await node.CatchUp();

        Assert.Empty(await ListHeights(Bob));
        Assert.Equal([added], await ListHeights(Cy));

        ulong Edit(MentionList? mentions) =>
            chain.Send(Ann, new() { EditPost = new() { Post = BytesOf(post), Files = chain.Files(Ann, "Again"), Mentions = mentions } })
                .Height;

        async Task<IEnumerable<ulong>> ListHeights(Person person) =>
            (await node.Queries.Notifications(FeedNode.ViewerOf(person), null, 10, default)).Items.Select(one => one.Cursor.Height);
    }

    [Fact]
    public async Task A_confirmed_block_hides_replies_and_the_follow_from_all_readers_until_it_ends()
    {
        var post = chain.Post(Ann, "First");
        var reply = chain.Send(Bob, new() { Post = new() { Files = chain.Files(Bob, "Rude"), ReplyTo = BytesOf(post) } }).TransactionId;
        chain.Send(Bob, new() { Follow = new() { Followee = $"{Ann.Did}" } });
        await AssertShown(true);

        await node.Store.Write(feeds => BlockTable.ReplacePrivate(feeds, Ann.Did, [new BlockPair(Ann.Did, Bob.Did)]), default);
        await AssertShown(false);
        await node.Posts.Discard(default);
        await AssertShown(false);
        Assert.False((await node.Queries.FindPosts(FeedNode.ViewerOf(Bob), [reply], default)).Single().IsHidden);

        await node.Store.Write(feeds => BlockTable.ReplacePrivate(feeds, Ann.Did, []), default);
        await AssertShown(true);

        async Task AssertShown(bool isShown)
        {
            var count = isShown ? 1u : 0u;
            Assert.Equal(isShown ? [post, reply] : [post], await List(FeedNode.ViewerOf(Cy), new Feed(FeedKind.Thread, post)));
            var home = new Feed(FeedKind.Home, Bob.Did.Identifier);
            Assert.Equal(isShown ? [reply, post] : [reply], await List(FeedNode.ViewerOf(Bob), home));
            Assert.Equal(isShown ? [Ann.Did] : [], await node.Queries.Followees("", Bob.Did, null, 10, withBlockers: false, default));
            Assert.Equal(
                [new FollowCounts(count, 0), new FollowCounts(0, count)],
                await node.Queries.CountShownFollows("", [Ann.Did, Bob.Did], [new(1, 0), new(0, 1)], default));
        }
    }

    [Fact]
    public async Task The_file_of_an_earlier_release_gains_its_counts_reposts_tags_and_the_documents_that_it_could_not_read()
    {
        var post = chain.Send(Ann, new() { Post = new() { Files = chain.EarlyFiles(Ann, "CW: end\n\n#Dune") } }).TransactionId;
        foreach (var text in (string[])["", "", "So"])
        {
            chain.Send(Bob, new() { Post = new() { Files = chain.EarlyFiles(Bob, text), Quote = BytesOf(post) } });
        }

        chain.Send(Bob, new() { React = new() { Post = BytesOf(post), Emoji = "👍" } });
        chain.Send(Cy, new() { Post = new() { Files = chain.Files(Cy, "Of format 2"), ReplyTo = BytesOf(post) } });
        await node.CatchUp();
        await node.Store.Write(
            feeds => feeds.Connection.Execute($"""
                {EarlyFeeds.WithoutCounters}
                INSERT INTO missing SELECT max(cursor), {long.MaxValue}, 1, 'its document is invalid: not a VIVIM document' FROM document;
                DELETE FROM document WHERE cursor IN (SELECT cursor FROM missing);
                PRAGMA user_version = 7;
                """),
            default);
        node.Dispose();
        node = new FeedNode(folder.PathOf("feeds.db"), chain);

        Assert.Equal([post], await List(FeedNode.ViewerOf(Bob), FeedQueries.Tag("dune")));
        var shown = await node.Read(FeedNode.ViewerOf(Bob), Public);
        Assert.Equal("Of format 2", shown[0].Document!.Text);
        Assert.Equal([false, false, true, false], shown.Select(one => one.IsRepost));
        Assert.Equal((1, 1, 1, "👍"), (shown[^1].Replies, shown[^1].Quotes, shown[^1].Reposts, shown[^1].OwnReaction));
        Assert.Equal(("end", "#Dune", false), (shown[^1].Document!.Warning, shown[^1].Document!.Text, shown[^1].DocumentBytes.IsEmpty));
    }

    private static Preference Prefer(PreferenceKind kind, string name) => new() { Kind = kind, Name = name, Value = "on" };

    private async Task<List<Hash256>> List(Viewer viewer, Feed feed)
    {
        await node.CatchUp();
        return [.. (await node.Read(viewer, feed)).Select(post => post.Id)];
    }
}
