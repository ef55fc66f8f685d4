using Microsoft.Extensions.Logging;
using Vivim.Actors.Residents;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Projections;

/// <summary>
/// Erases deleted accounts once the chain can no longer restore them. Every node does all of it, since each has texts and
/// files of its own. After a start it slowly repeats the earlier erasures, because a database may have been restored.
/// </summary>
internal sealed class AccountErasure(
    PostProjection posts, IFactSource source, FeedStore store, ContentEraser content, Holdings holdings, ILogger log)
{
    private const string Caller = "feeds";
    private const int RepeatsPerRound = 4;

    /// <summary>About a minute. A reader seldom keeps a log for more than one round.</summary>
    private const int AttemptsBeforeWarning = 30;

    private readonly Dictionary<Did, int> attempts = [];
    private Queue<Did>? toRepeat;

    public Loop Loop => new("account-erasure", RunRound) { Interval = TimeSpan.FromSeconds(2) };

    private async Task RunRound(LoopStep step)
    {
        var cancellation = step.Cancellation;

        // The feeds have every undo up to this block, and no later block has an earlier time.
        if (posts.Height is not { } height) return;
        var timeMs = (await source.ReadTimes(Caller, [height], cancellation))[height];
        toRepeat ??= new Queue<Did>(await store.ReadForWorker(DeletionTable.ListErased, cancellation));
        var due = await store.ReadForWorker(feeds => IsBuilt(feeds) ? DeletionTable.ListDue(feeds, timeMs) : [], cancellation);
        step.ReportBacklog(due.Count);
        foreach (var person in due) await EraseDue(person, step);
        for (var i = 0; i < RepeatsPerRound && toRepeat.TryPeek(out var earlier) && await TryErase(earlier, step); i++)
        {
            toRepeat.Dequeue();
        }
    }

    private async Task EraseDue(Did person, LoopStep step)
    {
        if (await TryErase(person, step))
        {
            await store.Write(feeds => DeletionTable.MarkErased(feeds, person), step.Cancellation);
            attempts.Remove(person);
            log.LogInformation("erased the data of the deleted account {Person}", person);
            return;
        }

        attempts[person] = attempts.GetValueOrDefault(person) + 1;
        if (attempts[person] != AttemptsBeforeWarning) return;
        log.LogWarning(
            "copies of the deleted account {Person} remain: a reader holds a database open, or the gc reports another table of pins",
            person);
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
