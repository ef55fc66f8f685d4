using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Residents;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Projections;

/// <summary>
/// Erases deleted accounts once the chain can no longer restore them. Every node does all of it, since each has texts and
/// files of its own. The feeds note what is done, and no backup has them, so a restored node erases again.
/// </summary>
internal sealed class AccountErasure(
    PostProjection posts, IFactSource source, FeedStore store, ContentEraser content, Holdings holdings, ILogger log)
{
    private const string Caller = "feeds";
    private const int BatchSize = 16;

    public Loop Loop => new("account-erasure", EraseDue) { Interval = TimeSpan.FromSeconds(2) };

    private async Task EraseDue(LoopStep step)
    {
        var cancellation = step.Cancellation;

        // The feeds have every undo up to this block, and no later block has an earlier time.
        if (posts.Height is not { } height) return;
        var timeMs = (await source.ReadTimes(Caller, [height], cancellation))[height];
        var due = await store.ReadForWorker(feeds => IsBuilt(feeds) ? DeletionTable.ListDue(feeds, timeMs, BatchSize) : [], cancellation);
        step.ReportBacklog(due.Count);
        foreach (var person in due)
        {
            if (!await TryErase(person, step)) continue;
            await store.Write(feeds => DeletionTable.MarkErased(feeds, person), cancellation);
            log.LogInformation("erased the data of the deleted account {Person}", person);
        }
    }

    private static bool IsBuilt(FeedConnection feeds) => feeds.PositionOf(PostProjection.TypeName) is { IsConsistent: true };

    /// <returns>False if a copy is left, as in a write-ahead log that a reader needs. The next round tries again.</returns>
    private async Task<bool> TryErase(Did person, LoopStep step)
    {
        var cancellation = step.Cancellation;
        var isComplete = true;
        foreach (var erase in holdings.Erasers)
        {
            isComplete &= await erase($"{person}", cancellation);
            await step.Yield();
        }

        var published = await store.ReadForWorker(feeds => TargetTables.ListFiles(feeds, Target.Of(person)), cancellation);
        isComplete &= await content.Erase(person, published, step);
        await store.Write(feeds => DeletionTable.EraseTexts(feeds, person), cancellation);
        return await store.Purge(cancellation) && isComplete;
    }
}
