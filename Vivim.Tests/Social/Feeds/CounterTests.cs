using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;
using static Vivim.Tests.Social.Feeds.FeedChain;

namespace Vivim.Tests.Social.Feeds;

/// <summary>Compares the counters with a recount of plain lists, for a post with few responses and for popular ones.</summary>
public sealed class CounterTests : IDisposable
{
    private static readonly string[] Emoji = ["👍", "🎉", "❤", "❤️"];

    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 40, rulesVersion: 5);
    private readonly FeedNode node;
    private readonly List<Response> responses = [];
    private readonly Dictionary<Hash256, Did> roots = [];
    private readonly HashSet<Hash256> labeled = [];
    private readonly HashSet<Hash256> hiddenReplies = [];
    private readonly HashSet<Did> deleted = [];
    private readonly HashSet<BlockPair> privateBlocks = [];
    private readonly HashSet<BlockPair> publicBlocks = [];
    private readonly Dictionary<Hash256, string> takedowns = [];
    private Random random = new(0);
    private bool isRebuilt;

    public CounterTests() => node = new FeedNode(folder.PathOf("feeds.db"), chain);

    private Person Labeler => chain.Persons[3];

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Counts_equal_a_recount_for_every_reader(int seed)
    {
        random = new Random(seed);
        foreach (var author in chain.Persons.Take(3)) roots[chain.Post(author, "First")] = author.Did;
        for (var round = 0; round < 12; round++)
        {
            for (var step = 0; step < 40; step++) Respond();
            await node.CatchUp();
            await Compare();

            // Each change meets a full cache.
            for (var step = 0; step < 4; step++)
            {
                await HideOrShow();
                await node.CatchUp();
                await Compare();
            }

            if (round != 5) continue;
            await node.Posts.Discard(default);
            isRebuilt = true;
        }

        var sizes = roots.Keys.Select(root => responses.Count(one => one.Post == root)).ToList();
        Assert.True(sizes.Max() > 1.5 * ResponseCounter.MaxScanned && sizes.Min() < ResponseCounter.MaxScanned, string.Join(' ', sizes));
    }

    private Person PickResponder() => chain.Persons[random.Next(4, chain.Persons.Count)];

    private Hash256 PickRoot() => roots.Keys.ElementAt(random.Next(10) switch { < 6 => 0, < 9 => 1, _ => 2 });

    private void Respond()
    {
        var by = PickResponder();
        if (deleted.Contains(by.Did)) return;
        var post = PickRoot();
        var other = PickRoot();
        var emoji = Emoji[random.Next(Emoji.Length)];
        switch (random.Next(8))
        {
            case 0:
                Send(by, new() { Repost = new() { Post = BytesOf(post) } }, new Response(post, "repost"));
                break;
            case 1:
                Send(by, new() { Post = new() { Files = chain.EarlyFiles(by, ""), Quote = BytesOf(post) } }, new Response(post, "repost"));
                break;
            case 2:
                Send(by, new() { Post = new() { Files = chain.Files(by, "So"), Quote = BytesOf(post) } }, new Response(post, "quote"));
                break;
            case 3:
                Send(
                    by,
                    new() { Post = new() { Files = chain.Files(by, "Both"), ReplyTo = BytesOf(post), Quote = BytesOf(other) } },
                    new Response(post, "reply") { Parent = post, Quote = other },
                    new Response(other, "quote") { Parent = post, Quote = other });
                break;
            case < 6:
                var reply = new Post { Files = chain.Files(by, "Yes"), ReplyTo = BytesOf(post) };
                Send(by, new() { Post = reply }, new Response(post, "reply") { Parent = post });
                break;
            default:
                Send(by, new() { React = new() { Post = BytesOf(post), Emoji = emoji } }, new Response(post, emoji));
                break;
        }
    }

    private void Send(Person by, TransactionBody body, params Response[] made)
    {
        if (chain.Send(by, body) is not { Code: ReceiptCode.Ok } receipt) return;
        var text = body.Post is { } post ? Cid.Parse(post.Files.Document).Digest : default;
        Hash256? source = body.React is null ? receipt.TransactionId : null;
        responses.AddRange(made.Select(one => one with { By = by, Source = source, Text = text }));
    }

    private async Task HideOrShow()
    {
        var present = responses.FindAll(one => !deleted.Contains(one.By.Did));
        var response = present[random.Next(present.Count)];
        var owner = chain.Persons.Single(person => person.Did == roots[response.Parent ?? response.Post]);
        var pair = new BlockPair(owner.Did, response.By.Did);
        var target = random.Next(2) == 0 ? response.Source ?? response.By.Did.Identifier : response.By.Did.Identifier;
        switch (random.Next(9))
        {
            case 0 when response.Source is { } source:
                chain.Send(response.By, new() { DeletePost = new() { Post = BytesOf(source) } });
                responses.RemoveAll(one => one.Source == source);
                break;
            case 0 or 1 when response.Source is null:
                chain.Send(response.By, new() { Unreact = new() { Post = BytesOf(response.Post) } });
                responses.Remove(response);
                break;
            case 2 when response is { Parent: not null, Source: { } reply } && hiddenReplies.Add(reply):
                chain.Send(owner, new() { HideReply = new() { Reply = BytesOf(reply) } });
                break;
            case 3 when labeled.Add(target):
                chain.Send(Labeler, new() { Label = new() { Target = BytesOf(target), Value = "spam", Reason = "why not" } });
                break;
            case 4 when deleted.Add(response.By.Did):
                chain.Send(response.By, new() { DeleteAccount = new() });
                break;
            case 5 when publicBlocks.Add(pair):
                chain.Send(owner, new() { BlockPerson = new() { Person = $"{pair.Blocked}" } });
                break;
            case 6:
                if (privateBlocks.Count > 2) privateBlocks.Clear();
                privateBlocks.Add(pair);
                await node.Store.Write(feeds => BlockTable.ReplacePrivate(feeds, blocker: null, privateBlocks), default);
                break;
            case 7 or 8:
                // A rebuild does not fetch a text that is taken down, and then shows and counts its post without one.
                takedowns[isRebuilt && response.Kind is "reply" or "quote" && random.Next(2) == 0 ? response.Text : target] = "illegal";
                node.Store.Takedowns.Apply(new TakedownList(takedowns.ToDictionary(), new HashSet<Cid>()));
                break;
        }
    }

    private async Task Compare()
    {
        var reader = PickResponder();
        Did[] muted = [.. Enumerable.Range(0, 3).Select(_ => PickResponder().Did).Where(did => did != reader.Did)];
        await Compare(reader, [], blocked: null);
        await Compare(reader, muted, blocked: null);
        await Compare(reader, [], blocked: roots[PickRoot()]);
    }

    private async Task Compare(Person reader, Did[] muted, Did? blocked)
    {
        List<Preference> preferences =
            [.. muted.Select(did => new Preference { Kind = PreferenceKind.Mute, Name = $"{did}", Value = "on" })];
        if (blocked is not null) preferences.Add(new() { Kind = PreferenceKind.Block, Name = $"{blocked}", Value = BlockValues.Quiet });
        var views = await node.Queries.FindPosts(FeedNode.ViewerOf(reader, preferences, Labeler.Did), [.. roots.Keys], default);

        Assert.Equal(blocked is null ? 3 : 2, views.Count);
        foreach (var view in views)
        {
            var seen = responses.Where(one => one.Post == view.Id)
                .DistinctBy(one => one.Kind == "repost" ? (object)one.By.Did : one)
                .Where(one => IsPublic(one) && !muted.Contains(one.By.Did) && (one.By == reader || !Addresses(one, blocked)));
            var recount = seen.CountBy(one => one.Kind.TrimEnd('\uFE0F')).Select(count => $"{count.Key} {count.Value}");
            var counted = view.Reactions.Select(one => $"{one.Emoji.TrimEnd('\uFE0F')} {one.Count}")
                .Concat([$"reply {view.Replies}", $"quote {view.Quotes}", $"repost {view.Reposts}"])
                .Where(line => !line.EndsWith(" 0", StringComparison.Ordinal));
            Assert.Equal(recount.Order(StringComparer.Ordinal), counted.Order(StringComparer.Ordinal));
        }
    }

    private bool Addresses(Response response, Did? person) =>
        new[] { response.Parent, response.Quote }.OfType<Hash256>().Any(post => roots[post] == person);

    private bool IsPublic(Response response)
    {
        Hash256[] names = [response.By.Did.Identifier, response.Source ?? default, response.Text];
        var isBlocked = response.Parent is { } parent
            && privateBlocks.Concat(publicBlocks).Contains(new BlockPair(roots[parent], response.By.Did));
        return !isBlocked && !deleted.Contains(response.By.Did)
            && !names.Any(name => labeled.Contains(name) || takedowns.ContainsKey(name) || hiddenReplies.Contains(name));
    }

    /// <param name="Kind">"reply", "quote", "repost" or an emoji.</param>
    private sealed record Response(Hash256 Post, string Kind)
    {
        public Person By { get; init; } = null!;

        public Hash256? Source { get; init; }

        public Hash256 Text { get; init; }

        public Hash256? Parent { get; init; }

        public Hash256? Quote { get; init; }
    }
}
