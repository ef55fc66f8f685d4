using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Events;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Transactions;
using static Vivim.Cli.Commands.Reading.FeedCommands;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking;

/// <summary>The parts of <c>vivim feed|thread|search</c> that include private posts.</summary>
internal static class MergedFeeds
{
    public static Task<MergedPage> MergeAsync(
        FeedClient feeds, CommandContext context, V1.FeedKind kind, string subject, CancellationToken cancellationToken)
    {
        var limit = context.Arguments.GetValue(Limit);
        return MergedPage.ReadAsync(
            context,
            (context.Arguments.GetValue(Token)!, limit),
            token => feeds.ListAsync(kind, subject, token, (uint)limit, cancellationToken),
            (feed, query) => feed.List(query).Where(post => Belongs(post, kind, subject)),
            mayClaim: kind != V1.FeedKind.Search,
            cancellationToken);
    }

    public static async Task ListCircleAsync(
        CommandContext context, string name, bool isWatched, CancellationToken cancellationToken)
    {
        using var feed = await PrivateFeed.TryOpenAsync(context, cancellationToken)
            ?? throw new CommandFailedException("CIRCLE_UNKNOWN", $"you are in no circle '{name}'; see: vivim circle list");
        var conversation = Conversation.OfCircle(feed.Device.FindCircle(name, V1.CircleRole.Unspecified).Circle);
        if (isWatched)
        {
            await context.ShowAsync(
                reading => feed.Watch(context, conversation, _ => true, reading),
                show => show(),
                isEndless: true,
                cancellationToken);
            return;
        }

        var query = new MessageQuery
        {
            Conversation = conversation,
            Before = MergedToken.Parse(context.Arguments.GetValue(Token)!).Before,
        };
        var limit = context.Arguments.GetValue(Limit);
        Show(context, await MergedPage.CreateAsync(context, feed.Device, feed.List(query), limit, cancellationToken));
    }

    public static async Task<bool> TryListPrivateThreadAsync(
        CommandContext context, TypedId id, CancellationToken cancellationToken)
    {
        using var feed = await PrivateFeed.OpenForLookupAsync(context, cancellationToken);
        if (feed?.Device.FindMessageOrNull(id.Digits) is not { } found) return false;
        var posts = feed.Device.History.ListThread(found);
        Show(context, await MergedPage.CreateAsync(context, feed.Device, posts, posts.Count, cancellationToken));
        return true;
    }

    public static async Task WatchAsync(
        FeedClient feeds, CommandContext context, V1.FeedKind kind, string subject, CancellationToken cancellationToken)
    {
        var next = new EventCursor((await context.Client.GetStatusAsync(cancellationToken)).Height + 1, 0);
        using var feed = kind is V1.FeedKind.Public or V1.FeedKind.Tag
            ? null
            : await PrivateFeed.TryOpenAsync(context, cancellationToken, isWatched: true, mayClaim: true);
        var streams = new List<Func<CancellationToken, IAsyncEnumerable<Action>>> { WatchPublic };
        if (feed is not null)
        {
            streams.Add(reading => feed.Watch(context, null, post => Belongs(post, kind, subject), reading));
        }

        await context.ShowAsync(
            reading => StreamMerger.Merge(streams, reading), show => show(), isEndless: true, cancellationToken);

        IAsyncEnumerable<Action> WatchPublic(CancellationToken reading) =>
            feeds.StreamAsync(kind, subject, next, watch: true, reading)
                .Select(Action (post) => () => context.Terminal.Show(post, page => Write(page, post)));
    }

    public static void Show(CommandContext context, MergedPage posts) =>
        context.Terminal.Show(new { posts = posts.ToJson(), nextPage = NextOf(posts.Next) }, page =>
        {
            posts.Write(page, Write);
            WriteEnd(page, posts.Count, posts.Next);
        });

    /// <summary>Whether a private post belongs to the home feed, a profile's feed or a search.</summary>
    private static bool Belongs(V1.SocialMessage post, V1.FeedKind kind, string subject) => kind switch
    {
        V1.FeedKind.Profile => post.Sender == subject,
        V1.FeedKind.Search => subject.Split(' ').All(word => Matches(post, word)),
        _ => true,
    };

    private static bool Matches(V1.SocialMessage post, string word)
    {
        if (word.StartsWith("from:did:", StringComparison.Ordinal)) return word == $"from:{post.Sender}";
        return Hashtags.Find(word) is [var tag, ..]
            ? Hashtags.Find(post.Content?.Text ?? "").Exists(own => Scripts.FoldCase(own) == Scripts.FoldCase(tag))
            : MessageCommands.HasWords(post, word);
    }
}
