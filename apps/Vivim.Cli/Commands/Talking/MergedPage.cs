using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking;

/// <summary>Where a merged list goes on. Without private posts left, its token is the node's own.</summary>
/// <param name="Public">The node's token, or null at the end of its list.</param>
/// <param name="Before">The private posts below this sequence are left.</param>
internal sealed record MergedToken(string? Public, ulong Before)
{
    private const char Separator = '+';
    private const string End = "end";

    public static MergedToken Parse(string text)
    {
        if (text.Split(Separator) is not [var token, var sequence])
        {
            return new MergedToken(text, text.Length == 0 ? ulong.MaxValue : 0);
        }

        return ulong.TryParse(sequence, NumberStyles.None, provider: null, out var before)
            ? new MergedToken(token == End ? null : token, before)
            : throw new CommandFailedException("MALFORMED", "--page takes the token that the last page has named");
    }

    /// <summary>Returns an empty text at the end of both lists.</summary>
    public string Format() => Before == 0 ? Public ?? "" : $"{Public ?? End}{Separator}{Before}";
}

/// <summary>One page of public and private posts, newest first.</summary>
internal sealed class MergedPage
{
    private readonly List<object> posts = [];
    private MessageOutput? output;

    public int Count => posts.Count;

    /// <summary>The token of the next page, or empty.</summary>
    public string Next { get; private set; } = "";

    /// <param name="listPublic">Reads the node's page for a token.</param>
    /// <param name="listPrivate">Lists the private posts of a query that belong to this list.</param>
    /// <param name="mayClaim">See <see cref="PrivateFeed.TryOpenAsync"/>.</param>
    public static async Task<MergedPage> ReadAsync(
        CommandContext context,
        (string Token, int Limit) page,
        Func<string, Task<V1.ListPostsResponse>> listPublic,
        Func<PrivateFeed, MessageQuery, IEnumerable<V1.SocialMessage>> listPrivate,
        bool mayClaim,
        CancellationToken cancellationToken)
    {
        var token = MergedToken.Parse(page.Token);
        var answer = token.Public is null ? new V1.ListPostsResponse() : await listPublic(token.Public);
        using var feed = token.Before == 0
            ? null
            : await PrivateFeed.TryOpenAsync(context, cancellationToken, mayClaim: mayClaim);
        var own = feed is null
            ? []
            : listPrivate(feed, new MessageQuery { Before = token.Before }).Take(page.Limit + 1).ToList();
        var merged = Merge(answer, own, page.Limit);
        if (feed is not null) merged.output = await MessageOutput.CreateAsync(context, feed.Device, own, cancellationToken);
        return merged;
    }

    /// <summary>Makes a page of private posts alone.</summary>
    public static async Task<MergedPage> CreateAsync(
        CommandContext context,
        MessageDevice device,
        IEnumerable<V1.SocialMessage> posts,
        int limit,
        CancellationToken cancellationToken)
    {
        var own = posts.Take(limit + 1).ToList();
        var page = Merge(new V1.ListPostsResponse(), own, limit);
        page.output = await MessageOutput.CreateAsync(context, device, own, cancellationToken);
        return page;
    }

    /// <summary>
    /// Takes the newer head of both lists, and stops where the node may have a newer post on its next page.
    /// </summary>
    internal static MergedPage Merge(V1.ListPostsResponse answer, List<V1.SocialMessage> own, int limit)
    {
        var merged = new MergedPage();
        var publicPosts = new Queue<V1.FeedPost>(answer.Posts);
        var privatePosts = new Queue<V1.SocialMessage>(own);
        var nodeToken = answer.NextPageToken.Length > 0 ? answer.NextPageToken : null;
        while (merged.Count < limit && (publicPosts.Count > 0 || (privatePosts.Count > 0 && nodeToken is null)))
        {
            var isPrivateNewer = privatePosts.TryPeek(out var post)
                && (publicPosts.Count == 0 || (long)(post.Sequence / 1_000) >= publicPosts.Peek().TimeMs);
            merged.posts.Add(isPrivateNewer ? privatePosts.Dequeue() : publicPosts.Dequeue());
        }

        var before = privatePosts.TryPeek(out var left) ? left.Sequence + 1 : 0;
        if (publicPosts.TryPeek(out var next) && EventCursor.TryParse(next.Cursor, out var cursor))
        {
            nodeToken = $"{cursor.Next()}";
        }

        merged.Next = new MergedToken(nodeToken, before).Format();
        return merged;
    }

    /// <summary>A private post has the fields of a public one, and its <c>audience</c>.</summary>
    public static JsonNode ToJson(V1.SocialMessage post, string authorName)
    {
        var shaped = new V1.FeedPost
        {
            Id = post.Id,
            Author = post.Sender,
            AuthorName = authorName,
            TimeMs = post.TimestampMs,
            Text = post.Content.Text,
            Language = post.Content.Language,
            Attachments = { post.Attachments.Select(file => new V1.FeedAttachment
            {
                Cid = file.Cid,
                MediaType = file.MediaType,
                Alt = file.Alt }),
            },
            ReplyTo = post.ReplyTo,
            Edits = (uint)post.EarlierTexts.Count,
            IsDeleted = post.IsDeleted,
            Through = post.Content.Ai,
            Reactions = { post.Reactions.CountBy(one => one.Emoji).Select(one => new V1.ReactionCount
            {
                Emoji = one.Key,
                Count = (uint)one.Value }),
            },
        };
        var json = JsonSerializer.SerializeToNode(shaped, JsonSerializerOptions.Web)!;
        json["audience"] = post.Conversation;
        var fields = MessageOutput.ToJson(post);
        json["delivery"] = fields["delivery"]?.DeepClone();
        json["gap"] = fields["gap"]?.DeepClone();
        return json;
    }

    public IEnumerable<object> ToJson() =>
        posts.Select(post => post is V1.SocialMessage own ? ToJson(own, output!.NameOf(own.Sender)) : post);

    public void Write(Page page, Action<Page, V1.FeedPost> writePublic)
    {
        foreach (var post in posts)
        {
            if (post is V1.SocialMessage own) output!.Write(page, own);
            else writePublic(page, (V1.FeedPost)post);
        }
    }
}
