using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Content.Sources;
using Vivim.Social.Feeds;
using Vivim.Social.Projections;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Review;

/// <summary>Shows moderators posts, profiles and files, whatever their labels and takedowns. Thread-safe.</summary>
public interface IContentReview
{
    /// <summary>Describes a target. An unknown post has no author.</summary>
    /// <exception cref="CallRefusedException">FEED_BEHIND.</exception>
    Task<ReviewedContent> Describe(Target target, CancellationToken cancellation);

    /// <summary>Describes what a post replies to and quotes, a person's newest posts, or where a file is used.</summary>
    Task<List<ReviewedContent>> DescribeContext(Target target, CancellationToken cancellation);

    /// <summary>Whether a takedown covers a post, its text or its author.</summary>
    Task<bool> IsTakenDown(Hash256 id, CancellationToken cancellation);

    /// <summary>Reads the names in some persons' profiles, by DID.</summary>
    Task<Dictionary<string, string>> GetNames(IReadOnlyList<Did> persons, CancellationToken cancellation);

    /// <summary>Reads a file that the cluster holds. It asks no outsider.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN, CONTENT_UNAVAILABLE or INVALID_ARGUMENT.</exception>
    Task<byte[]> ReadFile(Cid file, int maxBytes, CancellationToken cancellation);

    /// <summary>
    /// Reads a file of a public post as a reader would, from any operator. Null if it is too large, or in no post.
    /// </summary>
    /// <exception cref="CallRefusedException">The file is taken down, or nobody has it.</exception>
    Task<byte[]?> FetchFile(Cid file, int maxBytes, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class ContentReview(FeedStore store, FeedQueries queries, NodeContent content, FollowedLabelers labelers)
    : IContentReview
{
    private const string Caller = "moderation";
    private const int ContextSize = 3;

    public async Task<ReviewedContent> Describe(Target target, CancellationToken cancellation)
    {
        await queries.RequireCurrentPosts(cancellation);
        var described = await store.Read(Caller, feeds => Describe(feeds, target), cancellation);
        if (described.Missing.Length > 0 && Did.TryParse(described.Author, out var author)
            && await store.Read(Caller, feeds => FindRevision(feeds, target, author), cancellation) is { } revision
            && await FindUnindexed(revision, author, target, cancellation) is { } document)
        {
            described.Text = JoinTexts(document);
            described.Missing = "";
            described.Attachments.Clear();
            described.Attachments.AddRange(FeedMessages.ToMessages(revision.Files.Attachments, document));
        }

        return described;
    }

    public Task<List<ReviewedContent>> DescribeContext(Target target, CancellationToken cancellation) =>
        store.Read(Caller, feeds => DescribeContext(feeds, target).ToList(), cancellation);

    public async Task<bool> IsTakenDown(Hash256 id, CancellationToken cancellation) =>
        await store.Read(Caller, feeds => PostTables.Find(feeds, id), cancellation) is { } post
        && store.Takedowns.Current.FindReason(id, post.Author, post.Latest.Files.Document) is not null;

    public Task<Dictionary<string, string>> GetNames(IReadOnlyList<Did> persons, CancellationToken cancellation) => store.Read(
        Caller,
        feeds => persons.Distinct().ToDictionary(one => $"{one}", one => PeopleTables.ReadStoredProfile(feeds, one).Name),
        cancellation);

    public async Task<byte[]> ReadFile(Cid file, int maxBytes, CancellationToken cancellation)
    {
        var reader = await content.Sources.OpenForReview(file, cancellation);
        if (reader.Tree.Size > maxBytes)
        {
            throw ErrorReason.InvalidArgument.Because($"a file of more than {maxBytes >> 20} MiB is too large to show");
        }

        return await ReadAll(reader, cancellation);
    }

    public async Task<byte[]?> FetchFile(Cid file, int maxBytes, CancellationToken cancellation)
    {
        var reader = await content.OpenPublic(new ContentCaller(Caller, Origin: Caller), file, cancellation);
        return reader is null || reader.Tree.Size > maxBytes ? null : await ReadAll(reader, cancellation);
    }

    private static async Task<byte[]> ReadAll(ContentReader reader, CancellationToken cancellation)
    {
        var bytes = new byte[reader.Tree.Size];
        await foreach (var leaf in reader.Read(Enumerable.Range(0, reader.Tree.Leaves.Count), cancellation))
        {
            leaf.Bytes.CopyTo(bytes.AsMemory((int)UnixFs.LeafOffset(leaf.Leaf)));
        }

        return bytes;
    }

    private static string JoinTexts(Document? document) => string.Join('\n', document?.ListTexts() ?? []);

    private static Revision? FindRevision(FeedConnection feeds, Target target, Did author) =>
        PostTables.Find(feeds, target.Hash) switch
        {
            null => PeopleTables.ReadStoredProfile(feeds, author).Revision,
            { IsDeleted: false, IsRepost: false } post => post.Latest,
            _ => null,
        };

    /// <summary>The cluster may hold a text that the feeds lack, because it is new or taken down.</summary>
    private async Task<Document?> FindUnindexed(Revision revision, Did author, Target target, CancellationToken cancellation)
    {
        try
        {
            var kind = target.Kind == TargetKind.Person ? DocumentKind.Profile : DocumentKind.Post;
            return revision.Open(await ReadFile(revision.Files.Document, Document.MaxSize, cancellation), author, kind);
        }
        catch (Exception e) when (e is CallRefusedException or MalformedException)
        {
            return null;
        }
    }

    private IEnumerable<ReviewedContent> DescribeContext(FeedConnection feeds, Target target)
    {
        var post = PostTables.Find(feeds, target.Hash);
        if (post?.ReplyTo is { } parent) yield return Describe(feeds, Target.Of(parent.Id), "replies to");
        if (post?.Quote is { } quote) yield return Describe(feeds, Target.Of(quote.Id), "quotes");
        foreach (var id in TargetTables.ListNewestPosts(feeds, target.Hash, ContextSize))
        {
            yield return Describe(feeds, Target.Of(id), "has posted");
        }

        if (target.Kind != TargetKind.File) yield break;
        foreach (var user in TargetTables.ListUsers(feeds, Cid.Parse(target.Name), target, ContextSize))
        {
            yield return Describe(feeds, user.Target, "is used by");
        }
    }

    private ReviewedContent Describe(FeedConnection feeds, Target target, string relation = "")
    {
        var described = target.Kind switch
        {
            TargetKind.Post => DescribePost(feeds, target.Hash),
            TargetKind.Person => DescribeProfile(PeopleTables.ReadStoredProfile(feeds, Did.Parse(target.Name))),
            _ => new ReviewedContent { Attachments = { new FeedAttachment { Cid = target.Name } } },
        };
        described.Target = target.Name;
        described.Kind = target.Kind;
        described.Relation = relation;
        return described;
    }

    private ReviewedContent DescribePost(FeedConnection feeds, Hash256 id)
    {
        if (PostTables.Find(feeds, id) is not { } post) return new ReviewedContent { Missing = "this node has no such post" };
        var view = new FeedReader(feeds, new FeedFilter([], [], labelers.All, [])).ViewOf(post);
        var missing = post.IsDeleted ? "its author has deleted it" : view.Problem ?? "the node is fetching the text";
        return new ReviewedContent
        {
            Author = $"{post.Author}",
            TimeMs = post.TimeMs,
            Text = JoinTexts(view.Document),
            Missing = view.Document is null && (post.IsDeleted || !post.IsRepost) ? missing : "",
            Attachments = { FeedMessages.ToMessages(post.IsDeleted ? [] : post.Latest.Files.Attachments, view.Document) },
            Labels = { view.Labels.Select(Explanation.Describe) },
        };
    }

    private static ReviewedContent DescribeProfile(ProfileView profile) => new()
    {
        Author = $"{profile.Person}",
        Text = JoinTexts(profile.Document),
        Missing = profile.Document is null ? "this node has no profile of this person" : "",
        Attachments = { FeedMessages.ToMessages(profile.Revision?.Files.Attachments ?? [], profile.Document) },
    };
}
