using Vivim.Extensions;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// Tables that mirror facts of the state. They start as a copy of the state, and then follow the events from where the copy began.
/// A fact can be applied any number of times. So a crash only repeats work, and the chain need not stand still for the copy.
/// </summary>
internal abstract class Projection(string name, IFactSource source, FeedStore store, TimeProvider clock) : IProjection
{
    /// <summary>A projection that is more slots behind the chain counts as degraded.</summary>
    private const ulong TolerableLag = 30;

    private static readonly TimeSpan ReportPatience = TimeSpan.FromSeconds(1), ReportPoll = TimeSpan.FromMilliseconds(20);

    private volatile Position? position;
    private volatile bool isDiscarded;
    private long ticksPerHeight;

    public string Name => name;

    /// <summary>Null while the projection has no consistent state.</summary>
    public ulong? Height => !isDiscarded && position is { IsConsistent: true } at ? at.Height : null;

    /// <summary>The committed heights that are not applied yet. Null while the projection is being built.</summary>
    public ulong? Lag => Height is { } height ? Math.Max(source.Height, height) - height : null;

    /// <summary>How long catching up would take at the last batch's pace. Null while the projection is being built.</summary>
    public TimeSpan? Eta => Lag is { } lag ? TimeSpan.FromTicks(Volatile.Read(ref ticksPerHeight) * (long)lag) : null;

    protected FeedStore Store => store;

    protected IFactSource Source => source;

    public async Task Advance(LoopStep step)
    {
        var cancellation = step.Cancellation;
        var reset = store.NextReset;
        if (isDiscarded || (position = await store.ReadForWorker(feeds => feeds.PositionOf(name), cancellation)) is not { } at)
        {
            await Copy(step);
            return;
        }

        step.ReportBacklog((long)(Lag ?? 0));
        await Migrate(step);
        if (at.Next == new EventCursor(source.Height + 1, 0))
        {
            using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            await step.Idle(Task.WhenAny(source.WaitAbove(at.Height, done.Token), reset).Unwrap());
            await done.CancelAsync();
            return;
        }

        var begun = clock.GetTimestamp();
        if (await source.Changes(at.Next, cancellation) is not { } batch)
        {
            await Copy(step);
            return;
        }

        await Commit(batch.Facts, at with { Next = batch.Next }, step);
        Volatile.Write(ref ticksPerHeight, clock.GetElapsedTime(begun).Ticks / (long)Math.Max(1, batch.Next.Height - at.Next.Height));
    }

    public Task Discard(CancellationToken cancellation)
    {
        isDiscarded = true;
        store.SignalReset();
        return Task.CompletedTask;
    }

    public async Task<HealthResult> Report(CancellationToken cancellation)
    {
        // A worker is asked as soon as it starts, and a small state is copied a moment later.
        for (var waited = TimeSpan.Zero; Lag is null && waited < ReportPatience; waited += ReportPoll)
            await Task.Delay(ReportPoll, clock, cancellation);
        if (Lag is not { } lag) return new HealthResult(HealthStatus.Degraded, "is being built from the state");
        var limit = source.CountHeights(TolerableLag);
        return new HealthResult(lag > limit ? HealthStatus.Degraded : HealthStatus.Healthy, $"{lag} heights behind the chain")
        {
            Signs = [new("heights-behind", lag, limit)],
        };
    }

    protected abstract void Clear(FeedConnection feeds);

    protected abstract void Apply(FeedConnection feeds, SocialFact fact);

    /// <summary>Completes the tables that were written by 0.1. It runs before every batch.</summary>
    protected virtual Task Migrate(LoopStep step) => Task.CompletedTask;

    private async Task Copy(LoopStep step)
    {
        var cancellation = step.Cancellation;
        (position, isDiscarded) = (null, false);
        var (from, copiedAt) = (new EventCursor(source.Height + 1, 0), 0UL);
        await store.Write(
            feeds =>
            {
                feeds.BeginCopy(name);
                Clear(feeds);
            },
            cancellation);
        await foreach (var (facts, height) in source.Copy(cancellation))
        {
            await store.Write(feeds => ApplyAll(feeds, facts), cancellation);
            copiedAt = height;
            await step.Yield();
        }

        await Commit([], new Position(from, copiedAt), step);
    }

    /// <summary>Applies facts, and moves the position. A crash repeats what an override does before that.</summary>
    protected virtual async Task Commit(IReadOnlyList<SocialFact> facts, Position to, LoopStep step)
    {
        // Readers wait for the position and then read the file. So they may learn of it only after the commit.
        position = await store.Write(
            feeds =>
            {
                ApplyAll(feeds, facts);
                return feeds.Move(name, to);
            },
            step.Cancellation);
        store.SignalWrite();
    }

    /// <summary>
    /// The state has posts in the order of their hashes, and the tables in the order of their cursors. Sorted posts touch each page once.
    /// The other facts keep their order, and follow the posts that they refer to.
    /// </summary>
    private void ApplyAll(FeedConnection feeds, IReadOnlyList<SocialFact> facts)
    {
        foreach (var post in facts.OfType<SocialFact.Post>().OrderBy(post => post.Record.Created)) Apply(feeds, post);
        foreach (var other in facts.Where(fact => fact is not SocialFact.Post)) Apply(feeds, other);
    }
}
