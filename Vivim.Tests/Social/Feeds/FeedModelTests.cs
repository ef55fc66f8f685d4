using Vivim.Protocol.Feeds;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Tests.Social.Feeds;

public sealed class FeedModelTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 6);
    private readonly FeedNode[] nodes;

    public FeedModelTests() => nodes = [Open(0), Open(1)];

    public void Dispose()
    {
        Array.ForEach(nodes, node => node.Dispose());
        folder.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Feeds_counts_search_and_notifications_agree_with_a_plain_model_after_restarts_and_rebuilds(int seed)
    {
        var random = new Random(seed);
        var model = new FeedModel(chain, random);
        for (var round = 0; round < 8; round++)
        {
            for (var step = 0; step < 30; step++)
            {
                model.Act();
                await Disturb(random);
            }

            // The first node copies the state while the chain goes on.
            await nodes[0].Posts.Discard(default);
            await nodes[0].Notifications.Discard(default);
            var left = 25;
            chain.WhileCopying = () =>
            {
                if (left-- > 0) model.Act();
            };
            await nodes[0].CatchUp();
            chain.WhileCopying = () => { };
            await nodes[1].CatchUp();
            var persons = chain.Persons.OrderBy(_ => random.Next()).ToList();
            await Compare(model, new(persons[0].Did, persons[1].Did, persons[2].Did, chain.Persons[0].Did), persons[0]);
        }

        Assert.InRange(model.Posts.Count, 50, 500);
    }

    [Fact]
    public async Task Pages_neither_skip_nor_repeat_while_posts_come_and_go_and_the_node_changes()
    {
        var (ann, viewer) = (chain.Persons[0], FeedNode.ViewerOf(chain.Persons[1]));
        var ids = Enumerable.Range(0, 40).Select(i => chain.Post(ann, $"post {i}")).ToList();
        var (seen, at) = (new List<Vivim.Protocol.Hash256>(), (EventCursor?)null);
        for (var page = 0; page == 0 || at is not null; page++)
        {
            await nodes[page % 2].CatchUp();
            var read = await nodes[page % 2].Queries.Posts(viewer, new Feed(FeedKind.Public), at, size: 7, default);
            seen.AddRange(read.Items.Select(post => post.Id));
            at = read.Next;
            chain.Post(ann, "newer");
            chain.Send(ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(seen[^1]) } });
        }

        Assert.Equal(Enumerable.Reverse(ids), seen);
    }

    private FeedNode Open(int number) => new(folder.PathOf($"feeds{number}.db"), chain);

    private async Task Disturb(Random random)
    {
        var number = random.Next(2);
        await (random.Next(2) == 0 ? nodes[number].Posts : nodes[number].Notifications).Advance(default);
        if (random.Next(4) == 0 && !await nodes[number].Store.ReadForWorker(TextTables.IsCurrent, default))
            await nodes[number].Texts.Advance(default);
        if (random.Next(20) > 0) return;
        nodes[number].Dispose();
        nodes[number] = Open(number);
    }

    private async Task Compare(FeedModel model, FeedModel.Reader reader, Person person)
    {
        Preference[] preferences =
        [
            new() { Kind = PreferenceKind.Mute, Name = $"{reader.Muted}", Value = "on" },
            new() { Kind = PreferenceKind.Block, Name = $"{reader.Blocked}", Value = "on" },
        ];
        var viewer = FeedNode.ViewerOf(person, preferences, reader.Labeler);
        var (author, thread) = (model.Posts[^1].Author, model.Posts[^1].Thread);
        (Feed Feed, Func<FeedModel.Entry, bool> Has)[] feeds =
        [
            (new(FeedKind.Public), _ => true),
            (new(FeedKind.Home, reader.Did.Identifier), post => model.IsHome(reader, post)),
            (new(FeedKind.Profile, author.Identifier), post => post.Author == author),
            (new(FeedKind.Thread, thread), post => post.Thread == thread),
            .. FeedModel.Words.Append("京").Select(word =>
                (FeedQueries.Search(word), (Func<FeedModel.Entry, bool>)(post => post.Text.Contains(word, StringComparison.Ordinal)))),
        ];
        foreach (var (feed, has) in feeds)
        {
            var isThread = feed.Kind == FeedKind.Thread;
            var expected = model.Posts.Where(post => has(post) && model.Sees(reader, post) && (isThread || !post.IsDeleted))
                .Select(post => (post.Id, post.IsDeleted ? null : post.Text, model.Counts(reader, post)));
            var found = await All((node, at) => node.Posts(viewer, feed, at, size: 5, default));
            Assert.Equal(
                isThread ? expected : expected.Reverse(),
                found.Select(post => (post.Id, post.Document?.Text, (post.Replies, post.Quotes, post.Reactions.Sum(one => one.Count)))));
        }

        var notifications = await All((node, at) => node.Notifications(viewer, at, size: 3, default));
        Assert.Equal(model.Notifications(reader), notifications.Select(one => (one.Cursor.Height, one.Kind, one.Actor)));
    }

    /// <summary>Reads a whole list, and changes the node after each page.</summary>
    private async Task<List<T>> All<T>(Func<FeedQueries, EventCursor?, Task<FeedPage<T>>> read)
    {
        var (all, at) = (new List<T>(), (EventCursor?)null);
        for (var number = 0; number == 0 || at is not null; number++)
        {
            var page = await read(nodes[number % 2].Queries, at);
            all.AddRange(page.Items);
            at = page.Next;
        }

        return all;
    }
}
