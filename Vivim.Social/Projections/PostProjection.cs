using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Content;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>The worker <c>feedagg</c>: keeps the tables from which feeds are read, and unpins the files of deleted posts.</summary>
internal sealed class PostProjection(IFactSource source, FeedStore store, IPostContent content, TimeProvider clock)
    : Projection(TypeName, source, store, clock)
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "feedagg";

    private const int ReleasesAtOnce = 100;

    private ulong newestPostHeight;
    private bool isMigrated;

    /// <summary>The height of the newest post that this process has applied.</summary>
    public ulong NewestPostHeight => Volatile.Read(ref newestPostHeight);

    /// <summary>Finds the posts that agents have signed. Null if the source has no blocks.</summary>
    public AttributionIndex? Attributions { get; init; }

    protected override Task ReadBlocks(EventCursor end, CancellationToken cancellation) =>
        Attributions?.Advance(end, cancellation) ?? Task.CompletedTask;

    protected override void Clear(FeedConnection feeds)
    {
        PostTables.Clear(feeds);
        PeopleTables.Clear(feeds);
    }

    protected override void Apply(FeedConnection feeds, SocialFact fact)
    {
        PostTables.Apply(feeds, fact);
        PeopleTables.Apply(feeds, fact);
        if (fact is SocialFact.Post post) Volatile.Write(ref newestPostHeight, Math.Max(newestPostHeight, post.Record.Created.Height));
    }

    /// <summary>
    /// Backfills profiles and friendships. A rebuild would drop the texts that only this file still has.
    /// The position stays, so the events correct whatever changes meanwhile.
    /// </summary>
    protected override async Task Migrate(CancellationToken cancellation)
    {
        if (isMigrated) return;
        if (!await Store.ReadForWorker(PeopleTables.AreFilled, cancellation))
        {
            await foreach (var (facts, _) in Source.Copy(cancellation))
            {
                await Store.Write(feeds => Backfill(feeds, facts), cancellation);
            }

            await Store.Write(PeopleTables.MarkFilled, cancellation);
        }

        isMigrated = true;

        static void Backfill(FeedConnection feeds, IReadOnlyList<SocialFact> facts)
        {
            foreach (var fact in facts) PeopleTables.Apply(feeds, fact);
        }
    }

    protected override async Task KeepFiles(IReadOnlyList<SocialFact> facts, CancellationToken cancellation)
    {
        foreach (var (_, post) in facts.OfType<SocialFact.Post>().DistinctBy(fact => fact.Id))
        {
            if (post is { IsDeleted: false, Latest.Files.Attachments: [_, ..] files }) await content.Keep(post.Author, files, cancellation);
        }
    }

    /// <summary>
    /// The pins are the whole cluster's. A node that lags must not remove one, since a later post may use the file again.
    /// </summary>
    protected override async Task<bool> ReleaseFiles(CancellationToken cancellation)
    {
        var deleted = await Store.ReadForWorker(feeds => PostTables.Unreleased(feeds, ReleasesAtOnce), cancellation);
        if (deleted.Count == 0 || !await Source.IsLevel(cancellation)) return false;
        foreach (var post in deleted) await content.Release(post.Author, post.Files, cancellation);
        await Store.Write(feeds => deleted.ForEach(post => PostTables.MarkReleased(feeds, post)), cancellation);
        return true;
    }
}
