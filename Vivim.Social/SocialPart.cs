using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;
using Vivim.Actors;
using Vivim.Actors.Disks;
using Vivim.Actors.Parts;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Social.Content;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;
using Vivim.Social.Content.Workers;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using Vivim.Social.Projections;
using Vivim.Social.Review;
using Vivim.Social.Tables;
using Vivim.Social.Takedowns;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;

namespace Vivim.Social;

/// <summary>
/// Content and feeds, as a part of a node.
/// It offers <see cref="NodeContent"/>, <see cref="FeedQueries"/>, <see cref="PeopleQueries"/> and <see cref="Preferences"/>.
/// Other parts get <see cref="IPostIndex"/>, <see cref="ISocialReader"/>, <see cref="IPostFileStore"/>,
/// <see cref="IBlockList"/>, <see cref="IFollowProjection"/> and, before any feed is served,
/// <see cref="IFollowedLabelers"/>. Moderation gets <see cref="ITakedownFilter"/>, <see cref="IContentReview"/> and
/// <see cref="ITargetFiles"/>, and reputation <see cref="IConductIndex"/>.
/// </summary>
public sealed class SocialPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("social")
    {
        Files = [SocialData.Content, SocialData.Feeds, BackedUpContent.SharedExport.File],
        SharedSchemas = [ContentDatabase.SharedSchema],
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        ContentSettings.From(settings);
        FeedSettings.From(settings);
        LinkCardSettings.From(settings);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ContentSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var folder = new ContentFolder(node.Folder.FullPath);
        var database = node.Own(Open(folder));
        // Small files lie in this database, and a purge must leave no copy of them.
        database.Execute("PRAGMA secure_delete = ON");
        node.Databases.Add(folder.Database);
        var claims = node.Tables.Open(
            ContentDatabase.SharedSchema, BackedUpContent.SharedExport, database, () => new ContentDatabase(folder.Database));
        var backedUp = new BackedUpContent(folder, database);
        SocialData.PlanBackup(node.Backup, backedUp);
        var stores = node.Own(new ContentStores(settings, folder, database, claims, node.Clock)
        {
            Queries = node.Measure("queries"),
            Reserve = node.Disk.ForFolder(folder.Files),
        });
        // With another table the node still serves its files. Only the gc refuses to work, and says why.
        await stores.AdoptClaims(cancellation);
        stores.AddTo(node.Holdings);
        var labelers = new FollowedLabelers(FeedSettings.From(node.Settings).Labelers);
        node.Offers.Add<IFollowedLabelers>(labelers);
        node.Offers.Add<ITakedownFilter>(stores.Takedowns);

        yield return NodeStage.Cluster;
        var channel = new PeerChannel<ContentMessage>(node.Peers, ContentPeers.Lane, sent => sent.ToBytes(), ContentMessage.FromBytes);
        var requests = node.Measure("peer-requests");
        var peers = node.Own(new ContentPeers(
            channel.Send, () => Members(node.System), () => node.Peers.Outsiders, requests, node.Clock, node.Loggers));
        var content = node.Own(new NodeContent(node.Cluster.NodeName, stores, peers));
        channel.ListenAndHold(peers.Receive);
        if (node.Pools is not null) backedUp.ReadElsewhere = (file, token) => SocialData.ReadElsewhere(content, file, token);
        await content.Uploads.DeleteUnfinishedJoins(cancellation);

        yield return NodeStage.Workers;
        node.Offers.Add(content);
        node.Offers.Add<IPostFileStore>(new PostFileStore(content, stores));
        node.Offers.Add<IBlockList>(new BlockList(stores));
        node.Meter.CreateObservableGauge("vivim.content.stored", () => content.Summary.Bytes, "By", "Bytes of the files on this node");
        node.Meter.CreateObservableGauge(
            "vivim.content.missing",
            () => content.Summary.Missing,
            description: "Files of the cluster that had a pin and too few replicas when this node last looked");
        node.AddWorkers(new WorkerType(settings.DataSync, 0, _ => new DataSyncWorker(content.Replication, content.Scrub, settings)));
        node.GcJobs.Add(new GcJob(settings.SweepSchedule, content.Sweep.Run) { FreesDisk = true });
        DeclareStorage(node, stores, content);
        StartFeeds(node, stores, content, labelers);
    }

    private static void DeclareStorage(PartContext node, ContentStores stores, NodeContent content)
    {
        var folder = stores.Folder;
        node.StorageParts.AddRange(
            new StoragePart("feeds", "the state's posts and follows") { Paths = [node.Folder.PathOf(SocialData.Feeds)] },
            new StoragePart("content", "storage.quota-bytes")
            {
                Paths = [folder.Files, folder.Uploads, folder.Copies, folder.Database],
                Quota = stores.Total,
            },
            new StoragePart("file cache", "storage.cache-bytes")
            {
                Paths = [folder.Cache],
                MaxBytes = stores.Settings.CacheBytes,
                IsCache = true,
            });

        // These copies go before the snapshots, which a joining node may depend on.
        stores.Reserve.Caches.Insert(0, content.Public.DiskCache);
    }

    private static void StartFeeds(PartContext node, ContentStores stores, NodeContent content, FollowedLabelers labelers)
    {
        var (settings, chain, clock) = (FeedSettings.From(node.Settings), node.Offers.Require<IChain>(), node.Clock);
        var (path, log) = (node.Folder.PathOf(SocialData.Feeds), node.Loggers.CreateLogger<FeedDatabase>());
        var store = node.Own(new FeedStore(new FeedDatabase(
            path, chain.Genesis.Hash, clock, damage => log.LogWarning("{File} is built again: {Cause}", path, damage.Message),
            stores.Takedowns)));
        content.Deleted.IsWithdrawn = store.IsWithdrawn;
        content.Deleted.AreDeleted = store.AreDeleted;
        content.Texts.Find = store.FindDocument;
        var facts = new ChainFacts(chain, "feeds");
        var posts = node.Own(
            new PostProjection(facts, store, content.Posts, clock) { Attributions = new AttributionIndex(chain, store) });
        var notifications = new NotificationProjection(facts, store, clock);
        var texts = new TextIndex(store, content.Posts, clock) { Exchange = content.Outsiders.Exchange, Arrived = content.Arrived };
        StartSharing(node, content, store, texts);
        var queries = node.Offers.Add(new FeedQueries(store, facts, posts, notifications, settings.Patience, clock));
        var people = node.Offers.Add(new PeopleQueries(store, queries) { FindRequests = node.Offers.Find<IFriendRequests> });
        var preferences = node.Offers.Add(node.Own(StartPreferences(node, stores, store, settings, labelers)));
        node.Offers.Add(new PostAdmission(chain, stores, store));
        node.Offers.Add<ILinkCards>(
            node.Own(new LinkCardFetcher(LinkCardSettings.From(node.Settings), clock, node.Measure("link-cards"))));
        node.Offers.Add<ISocialReader>(new SocialReader(queries, people, preferences));
        node.Offers.Add(new PersonLabels(store));
        node.Offers.Add<IPostIndex>(new PostIndex(store, queries));
        node.Offers.Add<IConductIndex>(new ConductIndex(store, queries, stores, labelers, settings));
        node.Offers.Add<IContentReview>(new ContentReview(store, queries, content, labelers));
        node.Offers.Add<ITargetFiles>(new TargetFiles(store, queries, stores, content));
        node.Offers.Add<IFollowProjection>(new FollowProjection(store, posts));
        var eraser = new ContentEraser(stores, content.Sources.Local, content.Uploads);
        node.StartLoop(new AccountErasure(posts, facts, store, eraser, node.Holdings, node.Loggers.CreateLogger<AccountErasure>()).Loop);
        var releases = new FileReleases(posts, facts, store, content.Posts, clock);
        if (!node.Cluster.IsAlone) node.StartLoop(releases.ForgetLoop);
        node.StartLoop(new DocumentSettlement(chain, posts, store, stores, content.Arrived).Loop);
        node.StartLoop(new ProfileHistory(chain, posts, store).Loop);
        node.Offers.Add(new PinUpkeep(stores, releases.Release));
        node.AddWorkers(new WorkerType(settings.Posts, 0, _ => new ProjectionWorker(posts)));
        node.AddWorkers(new WorkerType(settings.Notifications, 0, _ => new ProjectionWorker(notifications)));
        node.AddWorkers(new WorkerType(settings.Texts, 0, _ => new ProjectionWorker(texts)));
    }

    private static Preferences StartPreferences(
        PartContext node, ContentStores stores, FeedStore store, FeedSettings settings, FollowedLabelers labelers)
    {
        var blocks = node.Own(new PrivateBlocks(stores, store));
        node.StartLoop(blocks.Loop);
        if (node.Pools is null) return new Preferences(stores, settings, labelers) { Blocks = blocks };

        var cache = new PreferenceCache(stores);
        var notices = new PreferenceNotices(
            node.Peers,
            () => Members(node.System).Select(member => member.Id).Distinct(),
            Invalidate,
            node.Measure("preference-notices"),
            node.Clock);
        node.StartLoop(cache.Loop);
        return new Preferences(stores, settings, labelers) { Cache = cache, Notices = notices, Blocks = blocks };

        void Invalidate(string owner, Protocol.V1.PreferenceKind kind)
        {
            cache.Invalidate(owner);
            if (kind == Protocol.V1.PreferenceKind.Block) blocks.Invalidate(owner);
        }
    }

    /// <summary>Starts what brings other operators' texts and files here.</summary>
    private static void StartSharing(PartContext node, NodeContent content, FeedStore store, TextIndex texts)
    {
        content.Outsiders.GetFinder = node.Offers.Find<IOperatorFinder>;
        content.Public.FindUse = store.FindUse;
        content.Public.Writes = node.Measure("cache-writes");
        node.Meter.CreateObservableGauge(
            "vivim.content.cached",
            () => content.Public.CachedBytes,
            "By",
            "Bytes of other operators' public files in this node's cache");
        node.StartLoop(content.Public.PurgeLoop);
        if (node.Peers.Outsiders is not null) node.StartLoop(new TextCatchUp(store, texts, content.Outsiders).Loop);
    }

    private static ContentDatabase Open(ContentFolder folder)
    {
        folder.Create();
        if (!File.Exists(folder.Database) && FolderEntries.List(folder.Files).Any())
            throw new StartException($"{folder.Database} is missing, although the node has files: {SocialData.Content.Remedy}");
        return new ContentDatabase(folder.Database);
    }

    private static IEnumerable<(string Name, PeerId Id)> Members(ActorSystem system)
    {
        var cluster = Cluster.Get(system);
        var state = cluster.State;
        return
            from member in state.Members.Except(state.Unreachable)
            where member.Status is MemberStatus.Up or MemberStatus.Leaving && member.Address != cluster.SelfAddress
            from host in NodeRoles.HostsIn(member.Roles)
            select (host, new PeerId(member.Address.ToString()));
    }
}
