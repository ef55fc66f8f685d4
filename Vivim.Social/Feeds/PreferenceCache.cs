using System.Collections.Concurrent;
using System.Data.Common;
using Vivim.Extensions;
using Vivim.Protocol.V1;
using Vivim.Social.Content;

namespace Vivim.Social.Feeds;

/// <summary>
/// A node's copy of the cluster's preferences, from which it answers pages without a query. Thread-safe.
/// </summary>
/// <remarks>
/// A copy counts if its read began after the last change that this node has heard of (<see cref="PreferenceNotices"/>).
/// A notice can get lost, so a copy also expires. While the database is away, any copy is better than none: it keeps
/// feeds open, with each reader's mutes and blocks.
/// </remarks>
internal sealed class PreferenceCache(ContentStores stores)
{
    /// <summary>About 60 MB. Of a larger table, only the recent readers' rows are kept.</summary>
    private const int MaxRows = 200_000;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Lifetime = 1.5 * RefreshInterval;
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Copy> recent = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> changedAt = new(StringComparer.Ordinal);
    private volatile WholeTable? all;

    /// <summary>Copies the whole table now, and then periodically.</summary>
    public Loop Loop => new("preference-cache", async step =>
    {
        await Refresh(step.Cancellation);
        await step.Idle(Task.Delay(RefreshInterval, stores.Clock, step.Cancellation));
    });

    /// <summary>Notes that a person's preferences have changed in the database.</summary>
    public void Invalidate(string owner)
    {
        var now = stores.Clock.GetTimestamp();
        changedAt.AddOrUpdate(owner, now, (_, earlier) => Math.Max(earlier, now));
    }

    /// <summary>Returns a person's preferences from the copy if it counts, and otherwise from the database.</summary>
    public async Task<List<Preference>> Read(
        string owner, Func<CancellationToken, Task<List<Preference>>> read, CancellationToken cancellation)
    {
        var copy = FindCopy(owner);
        if (copy is not null && Counts(owner, copy)) return copy.Preferences;

        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var begun = stores.Clock.GetTimestamp();
            var timeout = copy is null ? Timeout.InfiniteTimeSpan : ReadTimeout;
            var present = await read(abandon.Token).WaitAsync(timeout, stores.Clock, cancellation);
            recent[owner] = new Copy(present, begun);
            return present;
        }
        catch (Exception e) when (e is DbException or TimeoutException && copy is not null)
        {
            await abandon.CancelAsync();
            return copy.Preferences;
        }
    }

    private Copy? FindCopy(string owner)
    {
        var own = recent.GetValueOrDefault(owner);
        return all is { } table && (own is null || own.ReadAt < table.ReadAt)
            ? new Copy([.. table.ByOwner[owner]], table.ReadAt)
            : own;
    }

    private bool Counts(string owner, Copy copy) =>
        stores.Clock.GetElapsedTime(copy.ReadAt) < Lifetime
        && !(changedAt.TryGetValue(owner, out var changed) && changed >= copy.ReadAt);

    private async Task Refresh(CancellationToken cancellation)
    {
        var begun = stores.Clock.GetTimestamp();
        var byOwner = await stores.Preferences(table => table.ListAll(MaxRows), cancellation);
        all = byOwner is null ? null : new WholeTable(byOwner, begun);
        var kept = byOwner is null ? 10 * RefreshInterval : TimeSpan.Zero;
        foreach (var entry in recent.Where(entry => stores.Clock.GetElapsedTime(entry.Value.ReadAt, begun) > kept))
        {
            recent.TryRemove(entry);
        }

        // Each copy that was read before such a change has expired.
        foreach (var entry in changedAt.Where(entry => stores.Clock.GetElapsedTime(entry.Value) > Lifetime))
        {
            changedAt.TryRemove(entry);
        }
    }

    /// <param name="ReadAt">When the read began.</param>
    private sealed record Copy(List<Preference> Preferences, long ReadAt);

    private sealed record WholeTable(ILookup<string, Preference> ByOwner, long ReadAt);
}
