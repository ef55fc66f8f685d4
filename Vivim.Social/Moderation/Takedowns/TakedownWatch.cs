using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Review;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Takedowns;

/// <summary>Makes this node obey the cluster's takedowns. While the database is down, the last list holds. Thread-safe.</summary>
internal sealed class TakedownWatch(string node, ModerationStore store, ITakedownFilter filter, Func<ITargetFiles> getFiles)
    : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim refreshing = new(1);
    private volatile Dictionary<Hash256, Target> targets = [];
    private HashSet<Cid> erased = [];
    private long? confirmedVersion;

    public IReadOnlyList<Loop> Loops =>
        [Loop.Every(Interval, "takedown-watch", Refresh), Loop.Every(Interval, "takedown-files", CoverNewFiles)];

    /// <summary>Puts the stored takedowns in force. It needs no feeds, so it can run before the node serves anybody.</summary>
    public async Task Load(CancellationToken cancellation)
    {
        var takedowns = await store.Read(tables => tables.Takedowns.List(includeLifted: false), cancellation);
        var files = await store.Read(tables => tables.Takedowns.ListAllFiles(onlyPurged: false), cancellation);
        Dictionary<Hash256, Target> loaded = [];
        Dictionary<Hash256, string> reasons = [];
        foreach (var takedown in takedowns)
        {
            var target = Target.Parse(takedown.Target);
            loaded[target.Hash] = target;
            reasons[target.Hash] = takedown.Reason;
        }

        targets = loaded;
        filter.Apply(new TakedownList(reasons, files));
    }

    /// <summary>Carries out all changes, and confirms that to the cluster.</summary>
    /// <returns>The version that this node obeys.</returns>
    public async Task<long> Refresh(CancellationToken cancellation)
    {
        await refreshing.WaitAsync(cancellation);
        try
        {
            // Read first, so that a change during the following reads causes another refresh.
            var version = await store.Read(tables => tables.Takedowns.ReadVersion(), cancellation);
            if (version == confirmedVersion) return version;
            await Load(cancellation);
            await getFiles().RequeueLifted(cancellation);
            var purged = await store.Read(tables => tables.Takedowns.ListAllFiles(onlyPurged: true), cancellation);
            if (!purged.IsSubsetOf(erased)) await getFiles().Erase([.. purged.Except(erased)], cancellation);
            erased = purged;
            await store.Write(tables => tables.Takedowns.Confirm(node, version));
            confirmedVersion = version;
            return version;
        }
        finally
        {
            refreshing.Release();
        }
    }

    public void Dispose() => refreshing.Dispose();

    private async Task CoverNewFiles(CancellationToken cancellation)
    {
        foreach (var changed in filter.TakeChanged())
        {
            try
            {
                if (targets.TryGetValue(changed, out var target)) await CoverNewFiles(target, cancellation);
            }
            catch (Exception e)
            {
                filter.MarkChanged(changed);
                if (e is CallRefusedException refusal && refusal.Reason == ErrorReason.FeedBehind) return;
                throw;
            }
        }
    }

    /// <summary>Spares what others use, or an author could take any picture down by naming it in a later post or edit.</summary>
    private async Task CoverNewFiles(Target target, CancellationToken cancellation)
    {
        var known = await store.Read(tables => tables.Takedowns.ListFiles(target), cancellation);
        var survey = await getFiles().Survey(target, known, cancellation);
        var added = survey.Files
            .Where(file => file.UsedBy.Count == 0 && (file.WithheldUsers.Count == 0 || !filter.Current.Files.Contains(file.Cid)))
            .Select(file => file.Cid)
            .ToList();
        if (added.Count == 0) return;
        await store.Write(tables =>
            tables.Takedowns.Find(target) is { } takedown && tables.Takedowns.AddFiles(takedown.Id, added) > 0
                ? tables.Takedowns.Save(takedown)
                : null);
        await Refresh(cancellation);
    }
}
