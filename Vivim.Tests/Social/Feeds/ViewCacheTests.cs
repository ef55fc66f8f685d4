using System.Collections.Frozen;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Tests.Social.Feeds;

public sealed class ViewCacheTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 5);
    private readonly FeedNode node;
    private readonly PeopleQueries people;

    public ViewCacheTests()
    {
        node = new FeedNode(folder.PathOf("feeds.db"), chain);
        people = new PeopleQueries(node.Store, node.Queries);
    }

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Cached_pages_equal_uncached_ones_after_every_change(int seed)
    {
        var random = new Random(seed);
        var model = new FeedModel(chain, random);
        var labeler = chain.Persons[0].Did;
        var settings = new FeedSettings([labeler], ["spoiler"], default, null!, null!, null!);
        Preference block = new() { Kind = PreferenceKind.Block, Name = $"{chain.Persons[3].Did}", Value = "on" };
        Viewer[] viewers =
        [
            new(null, [], settings), new(chain.Persons[1].Did, [], settings), new(chain.Persons[2].Did, [block], settings),
        ];
        await node.CatchUp();
        for (var step = 0; step < 120; step++)
        {
            Change(model, random);
            await node.Posts.Advance(default);
            foreach (var viewer in viewers) await Compare(viewer);
            await node.CatchUp();
            foreach (var viewer in viewers) await Compare(viewer);
        }

        Assert.InRange(model.Posts.Count, 15, 120);
    }

    [Fact]
    public async Task A_read_that_overlaps_an_edit_leaves_no_old_text_behind()
    {
        var author = chain.Persons[0];
        var post = chain.Post(author, "old");
        var viewer = FeedNode.ViewerOf(author);
        await node.CatchUp();
        chain.Send(author, new() { EditPost = new() { Post = FeedChain.BytesOf(post), Files = chain.Files(author, "new") } });

        var overlapping = await node.Store.Read(
            "",
            feeds =>
            {
                var reader = new FeedReader(feeds, viewer.Filter);
                Task.Run(node.CatchUp).Wait();
                return reader.FindPosts([post]);
            },
            default);

        Assert.Equal("old", Assert.Single(overlapping).Document?.Text);
        Assert.Equal("new", Assert.Single(await node.Read(viewer, new Feed(FeedKind.Public))).Document?.Text);
    }

    [Fact]
    public async Task A_page_takes_as_many_statements_for_fifty_posts_as_for_two_and_keeps_its_views()
    {
        var (author, fan) = (chain.Persons[0], chain.Persons[1]);
        for (var i = 0; i < FeedQueries.MaxPageSize; i++)
        {
            chain.Send(fan, new() { React = new() { Post = FeedChain.BytesOf(chain.Post(author, $"post {i}")), Emoji = "+" } });
        }

        await node.CatchUp();
        var viewer = FeedNode.ViewerOf(fan, null, author.Did);

        Assert.Equal(await CountStatements(size: 2), await CountStatements(FeedQueries.MaxPageSize));
        var visitor = new Viewer(null, [], new FeedSettings([], [], default, null!, null!, null!));
        Assert.Same((await node.Read(visitor, new Feed(FeedKind.Public)))[0], (await node.Read(visitor, new Feed(FeedKind.Public)))[0]);

        Task<int> CountStatements(int size) => node.Store.ReadForWorker(
            feeds =>
            {
                var count = 0;
                SQLitePCL.raw.sqlite3_trace(feeds.Connection.Handle, (object _, string _) => count++, null);
                Assert.Equal(size, ReadNewest(feeds, viewer, size).Count(post => post.OwnReaction == "+"));
                return count;
            },
            default);
    }

    private static List<PostView> ReadNewest(FeedConnection feeds, Viewer viewer, int size) =>
        new FeedReader(feeds, viewer.Filter).Posts(new Feed(FeedKind.Public), new FeedRange(default, new(1_000_000, 0), false, size));

    private void Change(FeedModel model, Random random)
    {
        var person = chain.Persons[random.Next(chain.Persons.Count)];
        switch (random.Next(12))
        {
            case 0:
                chain.Send(person, new() { SetProfile = new() { Files = chain.Files(person, $"name {random.Next()}") } });
                break;
            case 1:
                Hash256[] targets =
                [
                    person.Did.Identifier, .. model.Posts.TakeLast(3).Select(post => post.Id),
                    .. chain.Documents.Keys.TakeLast(3).Select(text => text.Digest),
                ];
                var reasons = random.GetItems(targets, random.Next(2)).ToDictionary(target => target, _ => "unlawful");
                node.Store.Takedowns.Apply(new TakedownList(reasons, FrozenSet<Cid>.Empty));
                break;
            default:
                model.Act();
                break;
        }
    }

    /// <summary>The writer's connection uses no cache.</summary>
    private async Task Compare(Viewer viewer)
    {
        var uncached = await node.Store.ReadForWorker(
            feeds => ReadNewest(feeds, viewer, FeedQueries.MaxPageSize)
                .ConvertAll(post =>
                    post.ToMessage(viewer, PeopleTables.ReadProfiles(feeds, [post.Record.Author]).ToDictionary(one => one.Person))),
            default);
        var cached = await people.ListPosts(viewer, new Feed(FeedKind.Public), null, FeedQueries.MaxPageSize, default);
        Assert.Equal(uncached, cached.Posts);
    }
}
