using System.Collections.Concurrent;
using System.Data.Common;
using Vivim.Actors.Loops;
using Vivim.Protocol.V1;
using Vivim.Social.Content;

namespace Vivim.Social.Feeds;

/// <summary>
/// A node's copy of the cluster's preferences. It keeps feeds open, with each reader's mutes and blocks, while the
/// database is away. Thread-safe.
/// </summary>
internal sealed class PreferenceCache(ContentStores stores)
{
    /// <summary>About 60 MB. Of a larger table, only the recent readers' rows are kept.</summary>
    private const int MaxRows = 200_000;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Entry> recent = new(StringComparer.Ordinal);
    private volatile ILookup<string, Preference>? all;

    /// <summary>Copies the whole table now, and then periodically.</summary>
    public Loop Loop => new("preference-cache", async step =>
    {
        await Refresh(step.Cancellation);
        await step.Idle(Task.Delay(RefreshInterval, stores.Clock, step.Cancellation));
    });

    /// <summary>Remembers what the database has just said of a person.</summary>
    public void Put(string owner, List<Preference> preferences) =>
        recent[owner] = new Entry(preferences, stores.Clock.GetTimestamp());

    /// <summary>Reads a person's preferences, and falls back to the copy if the database fails or is silent.</summary>
    public async Task<List<Preference>> Read(
        string owner, Func<CancellationToken, Task<List<Preference>>> read, CancellationToken cancellation)
    {
        var copy = recent.GetValueOrDefault(owner)?.Preferences ?? all?[owner].ToList();
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var timeout = copy is null ? Timeout.InfiniteTimeSpan : ReadTimeout;
            var present = await read(abandon.Token).WaitAsync(timeout, stores.Clock, cancellation);
            Put(owner, present);
            return present;
        }
        catch (Exception e) when (e is DbException or TimeoutException && copy is not null)
        {
            await abandon.CancelAsync();
            return copy;
        }
    }

    private async Task Refresh(CancellationToken cancellation)
    {
        var begun = stores.Clock.GetTimestamp();
        all = await stores.Preferences(table => table.ListAll(MaxRows), cancellation);
        var lifetime = all is null ? 10 * RefreshInterval : TimeSpan.Zero;
        foreach (var entry in recent.Where(entry => stores.Clock.GetElapsedTime(entry.Value.ReadAt, begun) > lifetime))
        {
            recent.TryRemove(entry);
        }
    }

    private sealed record Entry(List<Preference> Preferences, long ReadAt);
}
