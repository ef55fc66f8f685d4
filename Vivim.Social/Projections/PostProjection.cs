using Vivim.Actors.Loops;
using Vivim.Protocol.State;
using Vivim.Social.Content;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>The worker <c>feedagg</c>: keeps the tables from which feeds are read.</summary>
internal sealed class PostProjection(IFactSource source, FeedStore store, IPostContent content, TimeProvider clock)
    : Projection(TypeName, source, store, clock)
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "feedagg";

    private const int ReleasesAtOnce = 100;

    /// <summary>How often releases are tried without a write, since the node can become level without one.</summary>
    private static readonly TimeSpan ReleaseInterval = TimeSpan.FromSeconds(2);

    /// <summary>Orders releases and batches. Otherwise a release could undo the pin that a new post has just kept.</summary>
    private readonly Turns pinChanges = new(perKey: 1, inAll: 1, waitingPerKey: int.MaxValue);

    private ulong newestPostHeight;
    private bool isMigrated;

    /// <summary>The height of the newest post that this process has applied.</summary>
    public ulong NewestPostHeight => Volatile.Read(ref newestPostHeight);

    /// <summary>Finds the posts that agents have signed. Null if the source has no blocks.</summary>
    public AttributionIndex? Attributions { get; init; }

    /// <summary>
    /// Unpins the files of some deleted posts, for the worker <c>pinmanager</c>. The pins are the whole cluster's, so a
    /// node that lags removes none: a later post may use the file again.
    /// </summary>
    public async Task ReleaseFiles(LoopStep step)
    {
        var written = Store.NextWrite;
        if (await TryRelease(step)) return;
        await step.Idle(written, ReleaseInterval, Clock);
    }

    protected override async Task Commit(IReadOnlyList<SocialFact> facts, Position to, LoopStep step)
    {
        if (Attributions is not null) await Attributions.Advance(to.Next, step);
        using var turn = await pinChanges.Take(TypeName, step.Cancellation);
        await KeepFiles(facts, step.Cancellation);
        await base.Commit(facts, to, step);
    }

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
    protected override async Task Migrate(LoopStep step)
    {
        var cancellation = step.Cancellation;
        if (isMigrated) return;
        if (!await Store.ReadForWorker(PeopleTables.AreFilled, cancellation))
        {
            await foreach (var (facts, _) in Source.Copy(cancellation))
            {
                await Store.Write(feeds => Backfill(feeds, facts), cancellation);
                await step.Yield();
            }

            await Store.Write(PeopleTables.MarkFilled, cancellation);
        }

        isMigrated = true;

        static void Backfill(FeedConnection feeds, IReadOnlyList<SocialFact> facts)
        {
            foreach (var fact in facts) PeopleTables.Apply(feeds, fact);
        }
    }

    /// <returns>False if there is nothing to release now.</returns>
    internal async Task<bool> TryRelease(LoopStep step)
    {
        var cancellation = step.Cancellation;
        using var turn = await pinChanges.Take(TypeName, cancellation);
        if (Lag != 0) return false;

        // A copy that has just begun has no position, and only some of the posts.
        var deleted = await Store.ReadForWorker(
            feeds => feeds.PositionOf(TypeName) is null ? [] : PostTables.Unreleased(feeds, ReleasesAtOnce), cancellation);
        step.ReportBacklog(deleted.Count);
        if (deleted.Count == 0 || !await Source.IsLevel(cancellation)) return false;
        foreach (var post in deleted) await content.Release(post.Author, post.Files, cancellation);
        await Store.Write(MarkReleased, cancellation);
        return true;

        void MarkReleased(FeedConnection feeds)
        {
            if (feeds.PositionOf(TypeName) is not null) deleted.ForEach(post => PostTables.MarkReleased(feeds, post));
        }
    }

    private async Task KeepFiles(IReadOnlyList<SocialFact> facts, CancellationToken cancellation)
    {
        foreach (var (_, post) in facts.OfType<SocialFact.Post>().DistinctBy(fact => fact.Id))
        {
            if (post is { IsDeleted: false, Latest.Files.Attachments: [_, ..] files }) await content.Keep(post.Author, files, cancellation);
        }
    }
}
