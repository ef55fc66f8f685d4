using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>A post as the chain proves it.</summary>
internal sealed record ProvenPost(Hash256 Id, PostRecord Record);

/// <summary>The files that a person's posts and profile name, as the chain proves them.</summary>
internal sealed class PublishedFiles
{
    private const int KeysPerProof = 100;
    private const uint PostsPerPage = 50;

    private readonly Dictionary<Cid, string> uses = [];

    private PublishedFiles(PublishedFolder copies) => Copies = copies;

    /// <summary>What this machine has of the files.</summary>
    public PublishedFolder Copies { get; }

    /// <summary>The person's posts that are not deleted.</summary>
    public List<ProvenPost> Posts { get; } = [];

    /// <summary>The posts that the caller knows and the chain lacks, as after a restore or on a node that is behind.</summary>
    public List<Hash256> Unknown { get; } = [];

    /// <summary>Null if the person has none.</summary>
    public Revision? Profile { get; private set; }

    /// <summary>The texts and attachments of the latest revisions, each with the reason to pin it.</summary>
    public Dictionary<Cid, string> Files { get; } = [];

    /// <summary>The documents that the feed's texts have given, each checked against its CID. They need no download.</summary>
    public Dictionary<Cid, byte[]> Documents { get; } = [];

    /// <summary>
    /// Proves the posts that the node lists, and those that the caller or this machine knows, since the chain has no
    /// list by author. Drops this machine's copies of the posts that another device has deleted.
    /// </summary>
    /// <param name="onlyReads">Whether to warn and leave out the last block on a stalled chain, rather than wait.</param>
    /// <exception cref="Protocol.Proofs.ProofException">A proof is invalid.</exception>
    /// <exception cref="CommandFailedException">POST_UNKNOWN.</exception>
    public static async Task<PublishedFiles> ProveAsync(
        CommandContext context,
        GenesisFile genesis,
        Did person,
        IEnumerable<Hash256> known,
        bool onlyReads,
        CancellationToken cancellationToken)
    {
        var client = context.Client;
        var published = new PublishedFiles(new PublishedFolder(context.Keys, person));
        var listed = await ListOwnAsync(context, person, cancellationToken);
        var expected = known.ToHashSet();
        var isCurrent = true;
        if (onlyReads) isCurrent = await ChainStall.TryAwaitCertifiedAsync(context, cancellationToken);
        else await client.AwaitCertifiedAsync(cancellationToken);
        foreach (var batch in listed.Keys.Union(expected).Union(published.Copies.ListPosts()).Chunk(KeysPerProof))
        {
            var facts = await client.ProveFactsAsync(batch.Select(id => SocialKey.Post(id)), genesis, cancellationToken);
            foreach (var id in batch)
            {
                if (facts.PostOf(id) is not { } post)
                {
                    // The copy may be of another chain, and a listed post may be in the block that proofs lack.
                    if (expected.Contains(id)) published.Unknown.Add(id);
                    if (!listed.ContainsKey(id) || !isCurrent) continue;
                    throw new CommandFailedException(
                        "POST_UNKNOWN", $"the chain has no post {id} at height {facts.Height}: wait until this node catches up");
                }

                if (post.IsDeleted) published.Copies.Remove(id);
                if (post.IsDeleted || post.Author != person) continue;
                published.Posts.Add(new ProvenPost(id, post));
                published.Add(post.Latest, PostFiles.PinReason, $"post {id}");
                if (listed.TryGetValue(id, out var shown) && PostDocuments.Rebuild(shown, post) is { } document)
                {
                    published.Documents[post.Latest.Files.Document] = document;
                }
            }
        }

        var key = SocialKey.Profile(person);
        var profile = (await client.ProveFactsAsync([key], genesis, cancellationToken)).ValueOf(key);
        if (profile is { } value) published.AddProfile(Revision.FromBytes(value.Span));
        return published;
    }

    /// <summary>Says for people what a file is, such as the text of which post.</summary>
    public string Describe(Cid file) => uses.GetValueOrDefault(file, "a pinned file, or that of a message");

    /// <summary>
    /// Only the author is shown the replies that others have hidden or blocked. A key that has lost access reads as a visitor.
    /// </summary>
    private static async Task<Dictionary<Hash256, V1.FeedPost>> ListOwnAsync(
        CommandContext context, Did person, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        try
        {
            return await ListAsync(context.Client.Feeds(key), person, cancellationToken);
        }
        catch (VivimException e) when (!e.IsTransient)
        {
            return await ListAsync(context.Client.PublicFeeds(), person, cancellationToken);
        }
    }

    private static async Task<Dictionary<Hash256, V1.FeedPost>> ListAsync(
        FeedClient feeds, Did person, CancellationToken cancellationToken)
    {
        Dictionary<Hash256, V1.FeedPost> posts = [];
        var pages = new PageTokens("posts");
        do
        {
            var page = await feeds.ListAsync(V1.FeedKind.Profile, $"{person}", pages.Token, PostsPerPage, cancellationToken);
            foreach (var post in page.Posts.Where(post => IdArgument.IsId(post.Id))) posts[Hash256.FromHex(post.Id)] = post;
            pages.MoveTo(page.NextPageToken);
        }
        while (pages.HasMore);
        return posts;
    }

    private void AddProfile(Revision profile)
    {
        Profile = profile;
        Add(profile, PostFiles.ProfilePinReason, "your profile");
    }

    private void Add(Revision revision, string reason, string use)
    {
        foreach (var cid in revision.Files.List()) Files[cid] = reason;
        uses.TryAdd(revision.Files.Document, $"the text of {use}");
        foreach (var cid in revision.Files.Attachments) uses.TryAdd(cid, $"an attachment of {use}");
    }
}
