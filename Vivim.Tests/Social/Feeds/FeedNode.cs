using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Tests.Social.Feeds;

/// <summary>The projections of one node, which the test advances by hand.</summary>
internal sealed class FeedNode : IDisposable
{
    public FeedNode(string path, FeedChain chain, TimeProvider? clock = null)
    {
        clock ??= TimeProvider.System;
        Store = new FeedStore(new FeedDatabase(path, Hash256.Zero, clock));
        Posts = new PostProjection(chain, Store, chain, clock);
        Releases = new FileReleases(Posts, chain, Store, chain, clock);
        Notifications = new NotificationProjection(chain, Store, clock);
        Texts = new TextIndex(Store, chain, clock, batchSize: 2);
        Queries = new FeedQueries(Store, chain, Posts, Notifications, TimeSpan.Zero, clock);
    }

    public FeedStore Store { get; }

    public PostProjection Posts { get; }

    public Projection Notifications { get; }

    public FileReleases Releases { get; }

    public TextIndex Texts { get; }

    public FeedQueries Queries { get; }

    public static Viewer ViewerOf(Person person, IEnumerable<Preference>? preferences = null, params Did[] labelers) =>
        new(person.Did, preferences ?? [], new FeedSettings(labelers, ["spoiler"], default, null!, null!, null!));

    public async Task CatchUp()
    {
        do
        {
            await Posts.Advance(default);
            await Notifications.Advance(default);
        }
        while (Posts.Lag != 0 || Notifications.Lag != 0);
        await Releases.TryRelease(default);
        while (!await Store.ReadForWorker(TextTables.IsCurrent, default)) await Texts.Advance(default);
    }

    /// <summary>The first page of a feed.</summary>
    public async Task<IReadOnlyList<PostView>> Read(Viewer viewer, Feed feed) =>
        (await Queries.Posts(viewer, feed, null, FeedQueries.MaxPageSize, default)).Items;

    public void Dispose()
    {
        Posts.Dispose();
        Store.Dispose();
    }
}
