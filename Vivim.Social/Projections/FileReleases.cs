using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// Unpins the <see cref="WithdrawnFiles"/>, for the worker <c>pinmanager</c>. Every node's feeds list those, so the
/// worker can run on any.
/// </summary>
internal sealed class FileReleases(
    PostProjection posts, IFactSource source, FeedStore store, IPostContent content, TimeProvider clock)
{
    private const int BatchSize = 100;

    /// <summary>The longest wait for a write to the feeds, since the node can become level without one.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromSeconds(2);

    /// <summary>Releases that have waited this long for the feeds are an outage.</summary>
    private static readonly TimeSpan MaxBlocked = TimeSpan.FromMinutes(1);

    private long? blockedSince;

    /// <summary>
    /// Strikes off what the worker has released at another node. If it moved here, it would otherwise repeat old
    /// releases, and unpin files that have been uploaded again.
    /// </summary>
    public Loop ForgetLoop => new("released-posts", ForgetReleased) { Interval = TimeSpan.FromSeconds(10) };

    /// <summary>Releases one batch, or waits for one.</summary>
    public async Task Release(LoopStep step)
    {
        var written = store.NextWrite;
        blockedSince = await TryRelease(step) ? null : blockedSince ?? clock.GetTimestamp();
        if (blockedSince is { } since && clock.GetElapsedTime(since) > MaxBlocked)
        {
            throw ErrorReason.NotReady.Because("deleted posts keep their files, because this node's feeds are behind");
        }

        // A batch is a write too, so the next one follows at once.
        await step.Idle(written, MaxIdle, clock);
    }

    /// <returns>False if the node lags. It must then remove no pin, since a later post may use the file again.</returns>
    public async Task<bool> TryRelease(LoopStep step)
    {
        var cancellation = step.Cancellation;
        using var hold = await posts.HoldPosition(cancellation);
        // On a busy chain the feeds are never quite level. They take a release back if a post of that moment needs the file.
        var sharedSlot = source.CountHeights(1) - 1;
        if (posts.Height is not { } height || height > source.Height || height + sharedSlot < source.Height) return false;
        var due = await ListDue(cancellation);
        step.ReportBacklog(due.Count);
        if (due.Count == 0) return true;
        if (!await source.IsLevel(cancellation)) return false;
        foreach (var one in due) await content.Release(one.Author, one.Files, cancellation);
        await MarkReleased(due, cancellation);
        return true;
    }

    /// <summary>A rebuild that has begun has only some of the posts, under other row numbers.</summary>
    private static bool IsBuilt(FeedConnection feeds) => feeds.PositionOf(PostProjection.TypeName) is not null;

    private async Task ForgetReleased(LoopStep step)
    {
        while (await ForgetBatch(step.Cancellation)) await step.Yield();
    }

    private async Task<bool> ForgetBatch(CancellationToken cancellation)
    {
        using var hold = await posts.HoldPosition(cancellation);
        List<FileRelease> released = [];
        foreach (var one in await ListDue(cancellation))
        {
            if (!await content.IsAnyPinned(one.Author, one.Files, cancellation)) released.Add(one);
        }

        if (released.Count > 0) await MarkReleased(released, cancellation);
        return released.Count > 0;
    }

    private Task<List<FileRelease>> ListDue(CancellationToken cancellation) =>
        store.ReadForWorker(feeds => IsBuilt(feeds) ? WithdrawnFiles.ListUnreleased(feeds, BatchSize) : [], cancellation);

    private Task MarkReleased(List<FileRelease> released, CancellationToken cancellation) => store.Write(
        feeds =>
        {
            if (IsBuilt(feeds)) released.ForEach(one => WithdrawnFiles.MarkReleased(feeds, one));
        },
        cancellation);
}
