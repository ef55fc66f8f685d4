using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.Projections;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;
using Vivim.Storage.Content;

namespace Vivim.Social.Review;

/// <summary>A text or a file of a target.</summary>
/// <param name="UsedBy">Some other posts that have it, and persons whose profiles or pins do.</param>
/// <param name="WithheldUsers">Those that are taken down themselves, and may still win an appeal.</param>
public sealed record TargetFile(Cid Cid, IReadOnlyList<string> UsedBy, IReadOnlyList<string> WithheldUsers);

/// <summary>What a takedown of a target would cover.</summary>
/// <param name="Authors">The DIDs of those who may see its reason and appeal.</param>
/// <param name="PostedMs">The time of a post, or 0.</param>
public sealed record TargetSurvey(IReadOnlyList<string> Authors, IReadOnlyList<TargetFile> Files, long PostedMs);

/// <summary>Finds and erases the texts and files of takedowns, for the part that keeps those. Thread-safe.</summary>
public interface ITargetFiles
{
    /// <summary>Finds the texts and files of a target, as of every block that the node has committed.</summary>
    /// <param name="known">Files to leave out.</param>
    /// <exception cref="CallRefusedException">FEED_BEHIND.</exception>
    Task<TargetSurvey> Survey(Target target, IReadOnlySet<Cid> known, CancellationToken cancellation);

    /// <summary>Removes the cluster's pins of some files, and erases this node's copies. Repeating it is harmless.</summary>
    Task Erase(IReadOnlyList<Cid> files, CancellationToken cancellation);

    /// <summary>Fetches the texts that this node has gone without, as far as their takedowns have ended.</summary>
    Task RequeueLifted(CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class TargetFiles(FeedStore store, FeedQueries queries, ContentStores stores, NodeContent content) : ITargetFiles
{
    private const int MaxUsers = 100;

    /// <summary>The files of one turn at a database, so that a person with many delays nobody.</summary>
    private const int BatchSize = 200;

    public async Task<TargetSurvey> Survey(Target target, IReadOnlySet<Cid> known, CancellationToken cancellation)
    {
        await queries.RequireCurrentPosts(cancellation);
        var published = await Read(feeds => TargetTables.ListFiles(feeds, target), cancellation);
        var post = await Read(feeds => PostTables.Find(feeds, target.Hash), cancellation);
        var author = target.Kind == TargetKind.Person ? target.Name : post?.Author.ToString();
        var uploaded = await ListUploads(target, cancellation);

        HashSet<string> authors = author is null ? [] : [author];
        List<TargetFile> found = [];
        foreach (var batch in published.Union(uploaded).Where(file => !known.Contains(file)).Chunk(BatchSize))
        {
            var allUsers = await Read(
                feeds => Array.ConvertAll(batch, file => TargetTables.ListUsers(feeds, file, target, MaxUsers)), cancellation);
            var allOwners = await stores.Claims(
                claims => Array.ConvertAll(batch, file => claims.ListOwners(file, MaxUsers)), cancellation);
            foreach (var (file, users, owners) in batch.Zip(allUsers, allOwners))
            {
                var publishers = users.ConvertAll(user => $"{user.Author}");
                var otherOwners = owners.Except(publishers).Where(owner => owner != author);
                var shown = users.Where(user => !IsTakenDown(user)).Select(user => user.Target.Name);
                List<string> usedBy = [.. shown.Union(otherOwners).Take(MaxUsers)];
                // Attaching another's text, or pinning another's file, does not make it one's own.
                var isForeign = users.Exists(user => user.IsText) || (usedBy.Count > 0 && !published.Contains(file));
                if (target.Kind == TargetKind.File) authors.UnionWith([.. publishers, .. owners]);
                else if (isForeign) continue;
                found.Add(new TargetFile(file, usedBy, [.. users.Where(IsTakenDown).Select(user => user.Target.Name)]));
            }
        }

        return new TargetSurvey([.. authors], found, post?.TimeMs ?? 0);
    }

    public async Task Erase(IReadOnlyList<Cid> files, CancellationToken cancellation)
    {
        foreach (var batch in files.Chunk(BatchSize))
        {
            await stores.Claims(claims => claims.DeletePins(batch), cancellation);
            await stores.Disk.Run(() => Array.ForEach(batch, content.Sources.Local.Delete), cancellation);
            await stores.Disk.Run(() => Array.ForEach(batch, content.Public.Erase), cancellation);
            await store.Write(feeds => Array.ForEach(batch, file => TextTables.Erase(feeds, file.Digest)), cancellation);
        }

        await content.Replication.SweepCopies(cancellation);
        await stores.Disk.Run(stores.Files.Purge, cancellation);
        await store.Purge(cancellation);
    }

    public Task RequeueLifted(CancellationToken cancellation) => store.Write(TextTables.RequeueLifted, cancellation);

    private bool IsTakenDown(FileUser user)
    {
        var reasons = store.Takedowns.Current.Reasons;
        return reasons.ContainsKey(user.Target.Hash) || reasons.ContainsKey(user.Author.Identifier);
    }

    /// <summary>The node serves a person's pinned files to anybody who has their CIDs, even if no post names them.</summary>
    private async Task<List<Cid>> ListUploads(Target target, CancellationToken cancellation)
    {
        if (target.Kind != TargetKind.Person) return [];
        var pins = await stores.Claims(claims => claims.List(target.Name, after: null, int.MaxValue), cancellation);
        return await stores.Disk.Run(() => pins.FindAll(IsOwn).ConvertAll(pin => pin.Cid), cancellation);

        // The client chooses the reason. But what has really come with a message is encrypted, and so has no type.
        bool IsOwn(Pin pin) =>
            pin.Reason != ClaimTable.ReceivedReason || stores.Files.Find(pin.Cid) is { MediaType: not MediaType.Unknown };
    }

    private Task<T> Read<T>(Func<FeedConnection, T> read, CancellationToken cancellation) => store.ReadForWorker(
        feeds => feeds.PositionOf(PostProjection.TypeName) is { IsConsistent: true }
            ? read(feeds)
            : throw ErrorReason.FeedBehind.Because(),
        cancellation);
}
