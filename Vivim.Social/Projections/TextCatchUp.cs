using Vivim.Extensions;
using Vivim.Protocol.Content;
using Vivim.Protocol.Peers;
using Vivim.Protocol.State;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// Asks each new neighbour once for the postponed texts, whose next attempt may be hours away. So texts follow at once
/// when their operator returns, or a partition heals.
/// </summary>
internal sealed class TextCatchUp(FeedStore store, TextIndex texts, OutsiderClient outsiders)
{
    private const int NeighboursAtOnce = 4;
    private const int BatchSize = 32;

    /// <summary>The last key that each neighbour was asked for, or null after all.</summary>
    private readonly Dictionary<PeerId, long?> cursors = [];

    public Loop Loop => Loop.Every(TimeSpan.FromSeconds(1), "text-catch-up", Advance);

    public async Task Advance(CancellationToken cancellation)
    {
        var neighbours = outsiders.Neighbours;
        foreach (var gone in cursors.Keys.Except(neighbours).ToList()) cursors.Remove(gone);
        foreach (var neighbour in neighbours) cursors.TryAdd(neighbour, 0);

        var due = cursors.Where(one => one.Value is not null).Shuffle().Take(NeighboursAtOnce).ToList();
        var reached = await Task.WhenAll(due.Select(one => AskBatch(one.Key, one.Value.GetValueOrDefault(), cancellation)));
        foreach (var (neighbour, cursor) in due.Zip(reached)) cursors[neighbour.Key] = cursor;
    }

    private async Task<long?> AskBatch(PeerId neighbour, long after, CancellationToken cancellation)
    {
        var nowMs = outsiders.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var batch = await store.ReadForWorker(feeds => TextTables.Postponed(feeds, after, nowMs, BatchSize), cancellation);
        await Task.WhenAll(batch.Where(text => !text.IsTakenDown(store.Takedowns)).Select(async text =>
        {
            texts.Expect(text);
            var bytes = await outsiders.ReadDocument(text.Revision.Files.Document, neighbour, cancellation);
            if (bytes is not null) texts.Offer(text, bytes);
        }));
        return batch.Count == BatchSize ? batch[^1].Key : null;
    }
}
