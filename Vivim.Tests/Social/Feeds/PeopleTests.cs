using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Social.Feeds;

public sealed class PeopleTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 4);
    private FeedNode node;

    public PeopleTests() => node = new FeedNode(FeedsFile, chain);

    private string FeedsFile => folder.PathOf("feeds.db");

    private PeopleQueries People => new(node.Store, node.Queries);

    private Person Ann => chain.Persons[0];

    private Person Bob => chain.Persons[1];

    private Person Cy => chain.Persons[2];

    private Person Reader => chain.Persons[3];

    private Viewer Viewer => FeedNode.ViewerOf(Reader);

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData("Ann Lee", "a", true)]
    [InlineData("Ann Lee", " @LEE an ", true)]
    [InlineData("Ann Lee", "nn", false)]
    [InlineData("Ann Lee", "ann OR bob", false)]
    [InlineData("Ann Lee", "\"*", false)]
    [InlineData("Ann Lee", "", true)]
    [InlineData("Ann\nI keep bees", "bees", false)]
    [InlineData("Nguyễn O'Brien-Ångström", "nguyen o’brien angs", true)]
    [InlineData("Мария", "МАР", true)]
    [InlineData("森川雪", "雪", true)]
    public async Task A_search_finds_a_name_by_the_beginnings_of_its_words(string profile, string query, bool isFound)
    {
        SetProfile(Ann, profile);
        await node.CatchUp();

        Assert.Equal(isFound ? [Ann.Did] : [], await Search(query));
    }

    [Fact]
    public async Task A_search_begins_with_followed_persons_and_leaves_out_muted_ones()
    {
        SetProfile(Ann, "Samantha");
        SetProfile(Bob, "Sam");
        SetProfile(Cy, "Samuel the Longest");
        chain.Send(Reader, new() { Follow = new() { Followee = $"{Cy.Did}" } });
        await node.CatchUp();
        var muting = FeedNode.ViewerOf(Reader, [new() { Kind = PreferenceKind.Mute, Name = $"{Bob.Did}", Value = "on" }]);

        Assert.Equal([Cy.Did, Bob.Did, Ann.Did], await Search("sam"));
        Assert.Equal([Cy.Did, Ann.Did], await Search("sam", muting));
        Assert.Equal([Cy.Did, Ann.Did], await Search("", muting));
        Assert.Equal([Bob.Did], await Search($"{Bob.Did}"));
        Assert.Empty(await node.Read(Viewer, FeedQueries.Search("sam")));
    }

    [Fact]
    public async Task A_new_profile_replaces_the_old_name_even_if_its_document_comes_late()
    {
        SetProfile(Ann, "First");
        await node.CatchUp();
        SetProfile(Ann, "Second");
        await node.Posts.Advance(default);
        var late = (await node.Store.ReadForWorker(feeds => TextTables.Fresh(feeds, 1), default)).Single();
        SetProfile(Ann, "Third");
        await node.Posts.Advance(default);

        var document = chain.Documents[late.Revision.Files.Document];
        await node.Store.Write(feeds => TextTables.Store(feeds, late, document, Document.FromBytes(document), "second"), default);
        await node.CatchUp();

        Assert.Empty(await Search("first"));
        Assert.Empty(await Search("second"));
        Assert.Equal([Ann.Did], await Search("third"));
    }

    [Fact]
    public async Task A_name_is_cut_and_a_stolen_document_gives_none()
    {
        var files = chain.EarlyFiles(Ann, string.Concat(Enumerable.Repeat("🐝", 100)) + "\none\ntwo");
        chain.Send(Ann, new() { SetProfile = new() { Files = files } });
        chain.Send(Bob, new() { SetProfile = new() { Files = files } });
        await node.CatchUp();

        var profiles = await People.GetProfiles(Viewer, [Cy.Did, Bob.Did, Ann.Did], default);

        Assert.Equal(["", "", string.Concat(Enumerable.Repeat("🐝", 64))], profiles.Select(profile => profile.Name));
        Assert.Equal("one\ntwo", profiles[2].About);
    }

    [Fact]
    public async Task Names_come_back_after_each_rebuild()
    {
        SetProfile(Ann, "Ann");
        await node.CatchUp();

        await node.Texts.Discard(default);
        await node.CatchUp();
        Assert.Equal([Ann.Did], await Search("ann"));

        await node.Posts.Discard(default);
        await node.CatchUp();
        Assert.Equal([Ann.Did], await Search("ann"));
    }

    [Fact]
    public async Task Both_sides_see_each_step_of_a_friendship()
    {
        await Step(Ann, Bob, FriendshipStep.Request);
        await Step(Cy, Bob, FriendshipStep.Request);
        Assert.Equal([Bob.Did], await ListAll(Ann, FriendState.Outgoing));
        Assert.Equal([Cy.Did, Ann.Did], await ListAll(Bob, FriendState.Incoming));

        await Step(Bob, Ann, FriendshipStep.Accept);
        await Step(Bob, Cy, FriendshipStep.Decline);
        Assert.Equal([Bob.Did], await ListAll(Ann, FriendState.Friends));
        Assert.Equal([Ann.Did], await ListAll(Bob, FriendState.Friends));
        Assert.Empty(await ListAll(Bob, FriendState.Incoming));

        await Step(Ann, Bob, FriendshipStep.End);
        Assert.Empty(await ListAll(Bob, FriendState.Friends));
    }

    [Fact]
    public async Task A_file_without_people_gains_them_and_keeps_a_text_that_nobody_else_has()
    {
        chain.Post(Ann, "unpinned since");
        await node.CatchUp();
        chain.Documents.Clear();
        SetProfile(Ann, "Ann");
        await Step(Ann, Bob, FriendshipStep.Request);
        node.Dispose();
        using (var file = SqliteDatabase.OpenWriter(FeedsFile))
        {
            using var command = file.CreateCommand();
            command.CommandText = EarlyFeeds.WithoutCounters + """
                DELETE FROM document WHERE cursor IN (SELECT cursor FROM profile);
                DROP TABLE profile; DROP TABLE friendship; DROP TABLE name_search; DROP TABLE backfill;
                PRAGMA user_version = 0;
                """;
            await command.ExecuteNonQueryAsync();
        }

        node = new FeedNode(FeedsFile, chain);
        await node.CatchUp();

        Assert.Equal([Ann.Did], await Search("ann"));
        Assert.Equal([Ann.Did], await ListAll(Bob, FriendState.Incoming));
        Assert.Equal("unpinned since", (await node.Read(Viewer, new Feed(FeedKind.Public))).Single().Document?.Text);
    }

    [Fact]
    public async Task Posts_by_id_keep_their_order_obey_mutes_and_show_the_own_reaction()
    {
        var liked = chain.Post(Ann, "liked");
        var other = chain.Post(Ann, "other");
        var muted = chain.Post(Bob, "muted");
        chain.Send(Reader, new() { React = new() { Post = FeedChain.BytesOf(liked), Emoji = "👍" } });
        chain.Send(Cy, new() { React = new() { Post = FeedChain.BytesOf(other), Emoji = "🐝" } });
        await node.CatchUp();
        var muting = FeedNode.ViewerOf(Reader, [new() { Kind = PreferenceKind.Mute, Name = $"{Bob.Did}", Value = "on" }]);

        var posts = await node.Queries.FindPosts(muting, [other, muted, default, liked], default);

        Assert.Equal([other, liked], posts.Select(post => post.Id));
        Assert.Equal([null, "👍"], posts.Select(post => post.OwnReaction));
    }

    private void SetProfile(Person person, string text) =>
        chain.Send(person, new() { SetProfile = new() { Files = chain.EarlyFiles(person, text) } });

    private Task Step(Person person, Person other, FriendshipStep step)
    {
        chain.Send(person, new() { ChangeFriendship = new() { Person = $"{other.Did}", Step = step } });
        return node.CatchUp();
    }

    private async Task<List<Did>> Search(string query, Viewer? viewer = null) =>
        (await People.Search(viewer ?? Viewer, query, limit: 10, default)).ConvertAll(profile => profile.Person);

    private async Task<List<Did>> ListAll(Person person, FriendState state)
    {
        List<Did> all = [];
        FeedPage<ProfileView>? page = null;
        do
        {
            page = await People.ListFriends(Viewer, person.Did, state, page?.Next, size: 1, default);
            all.AddRange(page.Items.Select(profile => profile.Person));
        }
        while (page.Next is not null);
        return all;
    }
}
