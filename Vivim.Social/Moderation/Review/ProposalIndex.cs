using Vivim.Social.Moderation.Tables;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Review;

/// <summary>
/// The places of the agents' proposals in the queue. It leaves out those whose targets are taken down.
/// No query can do that, since decisions, takedowns and posts lie in three databases. So each node keeps the list, reads
/// each decision once, and checks the targets again only when the takedowns change. Thread-safe.
/// </summary>
internal sealed class ProposalIndex(IDecisionReview decisions, IContentReview content, ITakedownFilter filter)
{
    private volatile Snapshot? latest;

    /// <summary>Lists the proposals that wait, oldest first. Unless something has changed, that takes one query.</summary>
    public async Task<IReadOnlyList<QueueEntry>> List(CancellationToken cancellation)
    {
        // Read first, so that a change during the following reads causes another refresh.
        var takedowns = filter.Current;
        var stamp = await decisions.ReadWaitingStamp(cancellation);
        var earlier = latest;
        var hasSameTakedowns = ReferenceEquals(earlier?.Takedowns, takedowns);
        if (earlier is not null && hasSameTakedowns && earlier.Stamp == stamp) return earlier.Entries;

        Dictionary<long, Waiting> waiting = [];
        foreach (var id in await decisions.ListWaitingIds(cancellation))
        {
            var known = earlier?.ById.GetValueOrDefault(id);
            if (known is null || !hasSameTakedowns)
            {
                var entry = known is null ? await Read(id, cancellation) : known.Entry;
                known = new Waiting(entry, entry is not null && await IsTakenDown(entry, takedowns, cancellation));
            }

            waiting[id] = known;
        }

        var entries = waiting.Values.Where(one => !one.IsTakenDown).Select(one => one.Entry).OfType<QueueEntry>()
            .OrderBy(entry => entry.SinceMs).ThenBy(entry => entry.Decision).ToList();
        latest = new Snapshot(stamp, takedowns, waiting, entries);
        return entries;
    }

    private async Task<QueueEntry?> Read(long id, CancellationToken cancellation) =>
        await decisions.Find(id, cancellation) is { } decision && ProposalReview.GetTarget(decision) is [_, ..] target
            ? new QueueEntry(Target.Parse(target).Name, decision.CreatedMs, Takedown: 0) { Decision = id }
            : null;

    private async Task<bool> IsTakenDown(QueueEntry entry, TakedownList takedowns, CancellationToken cancellation)
    {
        if (takedowns.Reasons.Count == 0) return false;
        var hash = Target.Parse(entry.Target).Hash;
        return takedowns.Reasons.ContainsKey(hash) || await content.IsTakenDown(hash, cancellation);
    }

    /// <param name="Entry">Null if the decision is about neither a post nor a person.</param>
    private sealed record Waiting(QueueEntry? Entry, bool IsTakenDown);

    private sealed record Snapshot(
        WaitingStamp Stamp, TakedownList Takedowns, Dictionary<long, Waiting> ById, List<QueueEntry> Entries);
}
