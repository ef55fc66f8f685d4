using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Disks;
using Vivim.Actors.Peers;
using Vivim.Actors.Residents;
using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Friends;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging;

/// <summary>What messaging needs of the rest of its node.</summary>
/// <param name="HasMembers">Whether the cluster has other nodes.</param>
/// <param name="Disk">The disk that holds the logs, or null if they are in PostgreSQL.</param>
internal sealed record MessageHost(
    IChainState Chain,
    IBlockList Blocks,
    IResidents Residents,
    TotalQuota Total,
    PeerRouter Peers,
    bool HasMembers,
    DiskReserve? Disk,
    Meter Meter,
    ActivityMeter Pushes,
    ILogger Log,
    CancellationToken Stopping);

/// <summary>Connects one node's calls, relay and retention to its entities, and begins to answer peers.</summary>
internal sealed class MessageServer
{
    private readonly MessageSettings settings;
    private readonly EntityContext context;

    public MessageServer(
        MessageHost host, MessageSettings settings, EntityContext context, EntityRegions entities, PeerCalls calls)
    {
        this.settings = settings;
        this.context = context;
        var home = new HomeKey(context.Store, host.Chain.ChainId);
        var routes = new Routes(host.Chain, context.Store);
        var links = new OperatorLinks(host.Peers, calls, home, context.Clock);
        Dialer = new OperatorDialer(links, calls, home, host.Peers.Dialer, context.Clock)
        {
            HasMembers = host.HasMembers,
            Log = host.Log,
        };
        // With turns of its own, so that a backlog of texts delays no message.
        Finder = new OperatorFinder(links, Dialer, new Routes(host.Chain, context.Store, "content"), home, context.Store);
        var visits = new PartnerVisits(
            context.Store, home, name => Dialer.Demand(name, DemandPriority.Background), settings.Keep, context.Clock);
        Visits = Dialer.IsEnabled ? visits.CreateLoop(() => links.Operators.Count > 0) : null;
        var mailboxes = new MailboxReader(context.Store, host.Chain, host.Blocks, home, context.Clock)
        {
            Keep = settings.Keep,
            KeepHeaders = settings.KeepHeaders,
        };
        Arrivals = new ArrivalReader(context, mailboxes, host.Blocks);
        var intake = CreateIntake(host, entities, routes);
        var restorer = CreateRestorer(host, entities, intake, home);
        var replicas = new ReplicaExchange(
            context.Store, links, (request, origin, token) => restorer.Restore(request, endorser: null, origin, token));
        var relay = new Relay(context.Store, home, routes, links, context.Clock)
        {
            Work = context.Signals.Subscribe(),
            Replicas = replicas,
            Dialer = Dialer,
            Keep = settings.Keep,
            Pushes = host.Pushes,
            Log = host.Log,
        };
        Deliveries = new DeliveryMonitor(context.Store, home, host.Log, context.Clock);
        DeliveryControl = new DeliveryControl(Deliveries, links, Dialer, relay);
        FriendRelay = links.IsEnabled ? new FriendRequestRelay(host.Chain, context, routes, home, Dialer, host.Pushes) : null;
        Friends = new FriendRequests(host.Chain, context, routes, home, host.Residents) { Relay = FriendRelay };
        var server = new PeerServer(calls, links, home, intake, mailboxes)
        {
            Stopping = host.Stopping,
            Dialer = Dialer,
            Restorer = restorer,
            Replicas = replicas,
            Friends = Friends,
        };
        Listen(calls, server, relay, host.HasMembers);
        Relay = links.IsEnabled ? relay : null;
        var operators = new OperatorClient(links, Dialer, home, routes, mailboxes);
        Messaging = new NodeMessaging(context, entities, intake, restorer, mailboxes, operators, home)
        {
            Options = settings.Options,
            Versions = new KeyVersions(host.Chain, settings.Options, context.Clock),
            Ice = settings.Ice,
            KeepHeaders = settings.KeepHeaders,
        };
    }

    public NodeMessaging Messaging { get; }

    public ArrivalReader Arrivals { get; }

    public DeliveryMonitor Deliveries { get; }

    public IDeliveries DeliveryControl { get; }

    public OperatorDialer Dialer { get; }

    public OperatorFinder Finder { get; }

    /// <summary>Null if the node dials no operator.</summary>
    public Loop? Visits { get; }

    /// <summary>Null if the node talks to no other operator.</summary>
    public Relay? Relay { get; }

    public FriendRequests Friends { get; }

    /// <inheritdoc cref="Relay"/>
    public FriendRequestRelay? FriendRelay { get; }

    /// <summary>Applies the retention, and says what has gone.</summary>
    public async Task<string> Prune(CancellationToken cancellation)
    {
        await context.Store.Write(sql => FriendRequestTable.DeleteExpired(sql, context.NowMs), cancellation);
        var oldest = CircleCore.SequenceAt(context.NowMs - (long)settings.Keep.TotalMilliseconds);
        var oldestHeader = CircleCore.SequenceAt(context.NowMs - (long)settings.KeepHeaders.TotalMilliseconds);
        var expired = await Repeat(sql => Retention.DropExpired(sql, context.NowMs));
        var old = await Repeat(sql => Retention.PruneBefore(sql, oldest));
        old += await Repeat(sql => Retention.DeleteBefore(sql, EntryClass.Notice, oldest));
        var headers = await Repeat(sql => Retention.DeleteBefore(sql, EntryClass.Header, oldestHeader));
        headers += await Repeat(sql => Retention.DeleteTracesBefore(sql, oldestHeader));
        headers += await DeleteConfirmed(cancellation);

        // SQLite's write-ahead log has copies, also of what was withdrawn since the last run.
        await context.Store.Run(context.Store.Writer.TryPurge, cancellation);
        return $"{expired} expired messages and {old} old entries are deleted, and {headers} older headers";

        // Small steps let new messages through in between.
        async Task<int> Repeat(Func<Sql, int> step)
        {
            var total = 0;
            while (await context.Store.Write(step, cancellation) is var count and > 0) total += count;
            return total;
        }
    }

    /// <summary>It reads first, since most logs have nothing to delete.</summary>
    private async Task<int> DeleteConfirmed(CancellationToken cancellation)
    {
        var store = context.Store;
        var total = 0;
        foreach (var circle in await store.Read(Retention.ListTraced, cancellation))
        {
            while (await store.Read(sql => Retention.ListConfirmed(sql, circle), cancellation) is [_, ..] confirmed)
            {
                total += await store.Write(sql => Retention.Delete(sql, circle, confirmed), cancellation);
            }
        }

        return total;
    }

    private EntryIntake CreateIntake(MessageHost host, EntityRegions entities, Routes routes) =>
        new(host.Chain, entities, host.Blocks, settings.Quotas, context.Clock)
        {
            Disk = host.Disk,
            Total = host.Total,
            Recipients = new PushRecipients(host.Residents, routes, context.Store),
            Routes = routes,
            Store = context.Store,
            Stored = host.Meter.CreateCounter<long>(
                "vivim.messages.entries",
                description: "Entries that this node has had appended to its cluster's circles, without notices"),
            StoredNotices = host.Meter.CreateCounter<long>(
                "vivim.messages.notices",
                description: "Entries with receipts, requests or resends that this node has had appended to its "
                    + "cluster's circles"),
        };

    private EntryRestorer CreateRestorer(MessageHost host, EntityRegions entities, EntryIntake intake, HomeKey home) =>
        new(host.Chain, context, entities, intake, home)
        {
            Keep = settings.Keep,
            KeepHeaders = settings.KeepHeaders,
            HandedBack = host.Meter.CreateCounter<long>(
                "vivim.messages.lost_entries",
                description: "Entries that this cluster had lost and that were sent to it again, by `result`: "
                    + "restored or refused"),
            Log = host.Log,
        };

    private void Listen(PeerCalls calls, PeerServer server, Relay relay, bool hasMembers)
    {
        context.Signals.Forward = topics =>
        {
            relay.Notice(topics, isWrittenHere: true);
            if (hasMembers) calls.Announce(topics);
        };
        calls.Listen(server.Answer, topics =>
        {
            if (topics is [OperatorDialer.TransportTopic]) Dialer.HasMemberWithTransport = true;
            context.Signals.Wake(topics);
            relay.Notice(topics, isWrittenHere: false);
        });
    }
}
