using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Feeds;

/// <summary>Makes random traffic, and remembers what succeeded in plain lists. It shares no code with the projections.</summary>
internal sealed class FeedModel(FeedChain chain, Random random)
{
    public static readonly string[] Words = ["cat", "dog", "東京", "京都", "都"];

    private static readonly string[] Values = ["spam", "spoiler"];

    private readonly Dictionary<(Did From, Did To), ulong> follows = [], requests = [], accepted = [];
    private readonly Dictionary<(Hash256 Post, Did By), ulong> reactions = [];
    private readonly HashSet<(Hash256 Target, Did By, string Value)> labels = [];

    public List<Entry> Posts { get; } = [];

    public sealed record Entry(Hash256 Id, ulong Height, Did Author, Entry? Parent, Entry? Quote, Did Mention)
    {
        public required string Text { get; set; }

        public bool IsDeleted { get; set; }

        public Hash256 Thread => Parent?.Thread ?? Id;
    }

    /// <summary>A reader mutes one person, blocks another, and is at a node that follows one labeler.</summary>
    public sealed record Reader(Did Did, Did Muted, Did Blocked, Did Labeler);

    public void Act()
    {
        var (by, other) = (Pick(chain.Persons), Pick(chain.Persons).Did);
        var (post, text) = (Posts.Count == 0 ? null : Pick(Posts), $"{Pick(Words)} {Pick(Words)}");
        var id = FeedChain.BytesOf(post?.Id);
        var label = (Target: random.Next(6) == 0 ? other.Identifier : post?.Id ?? default, By: chain.Persons[0], Value: Pick(Values));
        var author = chain.Persons.FirstOrDefault(person => person.Did == post?.Author && random.Next(5) > 0) ?? by;
        switch (post is null ? 0 : random.Next(16))
        {
            case < 5:
                Publish(by, text, other, random.Next(2) == 0 ? post : null, random.Next(4) == 0 && Posts.Count > 0 ? Pick(Posts) : null);
                break;
            case 5:
                On(author, new() { EditPost = new() { Post = id, Files = chain.Files(author, text) } }, _ => post!.Text = text);
                break;
            case 6:
                On(author, new() { DeletePost = new() { Post = id } }, _ => post!.IsDeleted = true);
                break;
            case < 10:
                Toggle(by, reactions, (post!.Id, by.Did), new() { React = new() { Post = id, Emoji = "+" } },
                    new() { Unreact = new() { Post = id } });
                break;
            case < 13:
                Toggle(by, follows, (by.Did, other), by.Following(other, 0), by.Unfollowing(other, 0));
                break;
            case 13:
                var step = Pick(Enum.GetValues<V1.FriendshipStep>()[1..]);
                On(by, new() { ChangeFriendship = new() { Person = $"{other}", Step = step } },
                    height => Befriend(by.Did, other, step, height));
                break;
            default:
                Label(random.Next(3) == 0 ? by : label.By, label.Target, label.Value);
                break;
        }
    }

    public bool Sees(Reader reader, Entry post) =>
        Sees(reader, post.Author) && !IsHidden(reader, post.Id)
            && (post.Author == reader.Did || (post.Parent?.Author != reader.Blocked && post.Quote?.Author != reader.Blocked));

    public bool IsHome(Reader reader, Entry post) => post.Author == reader.Did || follows.ContainsKey((reader.Did, post.Author));

    public (int Replies, int Quotes, int Reactions) Counts(Reader reader, Entry post) => (
        Posts.Count(other => other.Parent?.Id == post.Id && !other.IsDeleted && Sees(reader, other)),
        Posts.Count(other => other.Quote?.Id == post.Id && !other.IsDeleted && Sees(reader, other)),
        post.IsDeleted ? 0 : reactions.Keys.Count(reaction => reaction.Post == post.Id && Sees(reader, reaction.By)));

    public IEnumerable<(ulong Height, V1.NotificationKind Kind, Did Actor)> Notifications(Reader reader)
    {
        var (me, live) = (reader.Did, Posts.FindAll(post => !post.IsDeleted && Sees(reader, post)));
        List<(ulong Height, V1.NotificationKind Kind, Did Actor)> all =
        [
            .. live.Select(post => (post.Height, KindOf(post), post.Author)),
            .. reactions.Where(r => live.Exists(post => post.Id == r.Key.Post && post.Author == me))
                .Select(r => (r.Value, V1.NotificationKind.Reaction, r.Key.By)),
            .. follows.Where(f => f.Key.To == me).Select(f => (f.Value, V1.NotificationKind.Follow, f.Key.From)),
            .. requests.Where(r => r.Key.To == me).Select(r => (r.Value, V1.NotificationKind.FriendRequest, r.Key.From)),
            .. accepted.Where(a => a.Key.To == me)
                .Select(a => (a.Value, V1.NotificationKind.FriendAccepted, a.Key.From)),
        ];
        return all.Where(one => one.Kind != default && one.Actor != me && Sees(reader, one.Actor)).OrderByDescending(one => one.Height);

        V1.NotificationKind KindOf(Entry post) =>
            post.Parent?.Author == me ? V1.NotificationKind.Reply
            : post.Quote?.Author == me ? V1.NotificationKind.Quote
            : post.Mention == me ? V1.NotificationKind.Mention
            : default;
    }

    private bool Sees(Reader reader, Did person) => person != reader.Muted && person != reader.Blocked
        && !IsHidden(reader, person.Identifier);

    private bool IsHidden(Reader reader, Hash256 target) => labels.Contains((target, reader.Labeler, "spam"));

    private void Publish(Person by, string text, Did mention, Entry? parent, Entry? quote)
    {
        var post = new V1.Post
        {
            Files = chain.Files(by, text),
            Mentions = { $"{mention}" },
            ReplyTo = FeedChain.BytesOf(parent?.Id),
            Quote = FeedChain.BytesOf(quote?.Id),
        };
        if (chain.Send(by, new() { Post = post }) is { Code: ReceiptCode.Ok } receipt)
            Posts.Add(new Entry(receipt.TransactionId, receipt.Height, by.Did, parent, quote, mention) { Text = text });
    }

    private void Befriend(Did by, Did other, V1.FriendshipStep step, ulong height)
    {
        requests.Remove((by, other));
        requests.Remove((other, by));
        accepted.Remove((by, other));
        accepted.Remove((other, by));
        if (step == V1.FriendshipStep.Accept) accepted[(by, other)] = height;
        if (step == V1.FriendshipStep.Request) requests[(by, other)] = height;
    }

    private void Label(Person by, Hash256 target, string value)
    {
        var (bytes, label) = (FeedChain.BytesOf(target), (target, by.Did, value));
        if (labels.Contains(label)) On(by, new() { Unlabel = new() { Target = bytes, Value = value } }, _ => labels.Remove(label));
        else On(by, new() { Label = new() { Target = bytes, Value = value, Reason = "why not" } }, _ => labels.Add(label));
    }

    private void Toggle<T>(Person by, Dictionary<T, ulong> set, T key, V1.TransactionBody add, V1.TransactionBody remove)
        where T : notnull
    {
        if (set.ContainsKey(key)) On(by, remove, _ => set.Remove(key));
        else On(by, add, height => set[key] = height);
    }

    private void On(Person by, V1.TransactionBody body, Action<ulong> succeeded)
    {
        if (chain.Send(by, body) is { Code: ReceiptCode.Ok } receipt) succeeded(receipt.Height);
    }

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];
}
