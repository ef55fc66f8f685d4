using System.Collections.Concurrent;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Demo;

/// <summary>
/// Fills a development chain with invented people and their posts. It adds only what the chain lacks, so a second run
/// finishes an interrupted one.
/// </summary>
internal sealed class DemoSeeder(VivimClient client, KeyStore keys) : IDisposable
{
    /// <summary>The start of the names of the people's keys.</summary>
    public const string KeyPrefix = "demo-";

    private const string DevelopmentPrefix = "vivim-dev-";
    private const string Heart = "❤️";

    /// <summary>Each post waits for a block. A few at once save time, and keep the feed roughly in order.</summary>
    private const int ThreadsAtOnce = 4;

    private readonly Dictionary<string, SigningKey> openKeys = [];
    private readonly Dictionary<string, Person> persons = [];
    private readonly ConcurrentDictionary<(string Author, string Text), Hash256> postIds = [];

    /// <summary>Seeds the chain.</summary>
    /// <returns>The number of posts that were new.</returns>
    /// <exception cref="CommandFailedException">The chain is no development chain.</exception>
    public async Task<int> RunAsync(SeedData data, CancellationToken cancellationToken)
    {
        await RequireDevelopmentChainAsync(cancellationToken);
        foreach (var person in data.People) OpenKey(person.Handle);
        await Task.WhenAll(data.People.Select(person => JoinAsync(person, cancellationToken)));
        foreach (var person in data.People) await LoadPostsAsync(person.Handle, cancellationToken);

        var postsBefore = postIds.Count;
        foreach (var batch in data.Posts.Chunk(ThreadsAtOnce))
        {
            await Task.WhenAll(batch.Select(post => PublishAsync(post, parent: null, cancellationToken)));
        }

        await Task.WhenAll(data.People.Select(person => FollowAndLikeAsync(person, data.Posts, cancellationToken)));
        return postIds.Count - postsBefore;
    }

    public void Dispose()
    {
        foreach (var key in openKeys.Values) key.Dispose();
    }

    private static IEnumerable<SeedPost> WithReplies(SeedPost post) => post.Replies.SelectMany(WithReplies).Prepend(post);

    private static async Task IgnoreRepeatAsync(Task action)
    {
        try
        {
            await action;
        }
        catch (VivimException e) when (e.Reason is "ALREADY_FOLLOWING" or "ALREADY_REACTED")
        {
            // An earlier run has done it.
        }
    }

    private async Task RequireDevelopmentChainAsync(CancellationToken cancellationToken)
    {
        var chainId = (await client.GetStatusAsync(cancellationToken)).ChainId;
        if (chainId.StartsWith(DevelopmentPrefix, StringComparison.Ordinal)) return;
        throw new CommandFailedException(
            "NOT_A_DEVELOPMENT_CHAIN",
            $"invented people would stay on {chainId} for ever; seed only a chain whose id begins with {DevelopmentPrefix}");
    }

    private void OpenKey(string handle)
    {
        var name = KeyPrefix + handle;
        openKeys[handle] = keys.Contains(name) ? keys.Open(name) : keys.Create(name);
        persons[handle] = client.As(openKeys[handle]);
    }

    private async Task JoinAsync(SeedPerson seed, CancellationToken cancellationToken)
    {
        var person = persons[seed.Handle];
        var identity = await client.GetIdentityAsync(person.Did, cancellationToken);
        if (!identity.Found) await person.RegisterAsync(cancellationToken: cancellationToken);

        var profiles = await client.People().GetProfilesAsync([person.Did], cancellationToken);
        if (profiles is [{ Name: "" }]) await person.SetProfileAsync(new Draft($"{seed.Name}\n{seed.About}"), cancellationToken);
    }

    private async Task LoadPostsAsync(string handle, CancellationToken cancellationToken)
    {
        var posts = client.Feeds(openKeys[handle])
            .StreamAsync(V1.FeedKind.Profile, $"{persons[handle].Did}", from: default, watch: false, cancellationToken);
        await foreach (var post in posts) postIds[(handle, post.Text)] = Hash256.FromHex(post.Id);
    }

    private async Task PublishAsync(SeedPost post, Hash256? parent, CancellationToken cancellationToken)
    {
        if (!postIds.TryGetValue((post.Author, post.Text), out var id))
        {
            var draft = new Draft(post.Text) { Attachments = await AttachAsync(post, cancellationToken) };
            var receipt = await persons[post.Author].PostAsync(draft, replyTo: parent, cancellationToken: cancellationToken);
            id = Hash256.FromHex(receipt.TransactionId);
            postIds[(post.Author, post.Text)] = id;
        }

        foreach (var reply in post.Replies) await PublishAsync(reply, id, cancellationToken);
    }

    private async Task<Attachment[]> AttachAsync(SeedPost post, CancellationToken cancellationToken)
    {
        if (post.Picture is null) return [];
        await using var file = SeedData.OpenFile(post.Picture);
        return [await persons[post.Author].AttachAsync(file, post.Alt, cancellationToken: cancellationToken)];
    }

    private Task FollowAndLikeAsync(SeedPerson seed, IEnumerable<SeedPost> posts, CancellationToken cancellationToken)
    {
        var person = persons[seed.Handle];
        var follows = seed.Follows.Select(followee => person.FollowAsync(persons[followee].Did, cancellationToken));
        var likes = posts.SelectMany(WithReplies)
            .Where(post => post.LikedBy.Contains(seed.Handle))
            .Select(post => person.ReactAsync(postIds[(post.Author, post.Text)], Heart, cancellationToken));
        return Task.WhenAll(follows.Concat(likes).Select(IgnoreRepeatAsync));
    }
}
