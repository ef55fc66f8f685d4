using System.Threading.RateLimiting;
using Vivim.Extensions;
using Vivim.Protocol.State;
using Vivim.Social.Content;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>The worker <c>feedagg</c>: keeps the tables from which feeds are read.</summary>
internal sealed class PostProjection(IFactSource source, FeedStore store, IPostContent content, TimeProvider clock)
    : Projection(TypeName, source, store, clock), IDisposable
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "feedagg";

    private readonly ConcurrencyLimiter commits = new(new() { PermitLimit = 1, QueueLimit = int.MaxValue });

    private ulong newestPostHeight;
    private bool isMigrated;

    /// <summary>The height of the newest post that this process has applied.</summary>
    public ulong NewestPostHeight => Volatile.Read(ref newestPostHeight);

    /// <summary>Finds the posts that agents have signed. Null if the source has no blocks.</summary>
    public AttributionIndex? Attributions { get; init; }

    /// <summary>Keeps batches out until disposed, so that no release undoes the pin that a new post has kept.</summary>
    public ValueTask<RateLimitLease> HoldPosition(CancellationToken cancellation) =>
        commits.AcquireAsync(permitCount: 1, cancellation);

    public void Dispose() => commits.Dispose();

    protected override async Task Commit(IReadOnlyList<SocialFact> facts, Position to, LoopStep step)
    {
        if (Attributions is not null) await Attributions.Advance(to.Next, step);
        using var turn = await HoldPosition(step.Cancellation);
        await KeepFiles(facts, step.Cancellation);
        await base.Commit(facts, to, step);
    }

    protected override void Clear(FeedConnection feeds)
    {
        PostTables.Clear(feeds);
        PeopleTables.Clear(feeds);
        ThreadTables.Clear(feeds);
        BlockTable.ClearPublic(feeds);
        DeletionTable.Clear(feeds);
    }

    protected override void Apply(FeedConnection feeds, SocialFact fact)
    {
        PostTables.Apply(feeds, fact);
        PeopleTables.Apply(feeds, fact);
        ThreadTables.Apply(feeds, fact);
        BlockTable.Apply(feeds, fact);
        DeletionTable.Apply(feeds, fact);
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

    private async Task KeepFiles(IReadOnlyList<SocialFact> facts, CancellationToken cancellation)
    {
        foreach (var (_, post) in facts.OfType<SocialFact.Post>().DistinctBy(fact => fact.Id))
        {
            if (post is { IsDeleted: false, Latest.Files.Attachments: [_, ..] files }) await content.Keep(post.Author, files, cancellation);
        }

        foreach (var (person, profile) in facts.OfType<SocialFact.Profile>().DistinctBy(fact => fact.Person))
        {
            if (profile.Files.Attachments is [_, ..] files) await content.Keep(person, files, cancellation);
        }
    }
}
