using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.Delegates;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Social.Messaging;

/// <summary>
/// Circles and mailboxes, as a part of a node (docs/spec/messages.md). It offers <see cref="NodeMessaging"/>,
/// <see cref="IOperatorFinder"/>, <see cref="IArrivals"/>, <see cref="IDeliveries"/>, <see cref="IFriendRequests"/>,
/// the delegates' <see cref="IMessenger"/>, and the agents' <see cref="IMessageReader"/>.
/// </summary>
public sealed class MessagingPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("messaging")
    {
        Serializer = (typeof(CircleSerializer), CircleSerializer.All),
        Regions = [CircleActor.Region, MailboxActor.Region],
        Tables = MessageData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => MessageSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = MessageSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var store = node.Tables.Open(MessageData.Tables);
        var total = new TotalQuota("messages.total-bytes", "messages", settings.TotalBytes);
        node.Holdings.AddTotal(total, store, MessageData.Sizes);
        node.Holdings.Owners.Add(token => store.Read(MailboxTable.ListOwners, token));
        node.Holdings.Erasers.Add(new MailboxEraser(store).Erase);

        yield return NodeStage.Cluster;
        var calls = new PeerCalls(node.Peers, node.Measure("peer-requests"), node.Clock);

        yield return NodeStage.Entities;
        var context = new EntityContext(store, new ChangeSignals(), settings.MaxArchiveBytes, node.Clock);
        var entities = await EntityRegions.Start(node.System, context);

        yield return NodeStage.Workers;
        var server = new MessageServer(CreateHost(node, total), settings, context, entities, calls);

        // A backup without the home key would come back as another operator.
        if (node.IsFounder) await server.Messaging.GetHome(cancellation);
        if (server.Relay is { } relay)
        {
            node.Meter.CreateObservableGauge(
                "vivim.messages.synced_operators",
                () => relay.SyncedOperators,
                description: "Connected operators to which this node has nothing left to push. It dips while "
                    + "entries travel; if it stays low, pushes fail");

            // The lanes outlast a restart of the loop, so that the fault of one interrupts no other operator's pushes.
            node.StartLoop(new Loop("message-relay", async step =>
            {
                await relay.Run(node.Stopping);
                await step.Idle(relay.WaitForWork(step.Cancellation));
            }));
        }

        node.Meter.CreateObservableGauge(
            "vivim.messages.oldest_undelivered",
            () => server.Deliveries.OldestAge.TotalSeconds,
            "s",
            "Age of the oldest message that another operator lacks, or 0 if there is none. Notices and pruned "
                + "messages do not count. Each node reads it from the cluster's tables every 30 s, so do not sum them");
        node.StartLoop(server.Deliveries.Loop);
        if (server.Dialer.Loop is { } dialling) node.StartLoop(dialling);
        if (server.Visits is { } visits) node.StartLoop(visits);
        if (server.FriendRelay is { } friends) node.StartLoop(friends.CreateLoop());
        node.Offers.Add<IFriendRequests>(server.Friends);
        node.Offers.Add<IOperatorFinder>(server.Finder);
        node.Offers.Add(server.DeliveryControl);
        node.Offers.Add<IArrivals>(server.Arrivals);
        node.Offers.Add<IMessaging>(node.Offers.Add(server.Messaging));
        node.Offers.Add<IMessenger>(new DelegateMessenger(server.Messaging, node.Offers.Require<IChain>(), node.Clock));
        node.Offers.Add<IMessageReader>(new MessageReader(server.Messaging, node.Offers.Require<IChain>(), node.Clock));
        node.GcJobs.Add(new GcJob(settings.Upkeep, server.Prune) { FreesDisk = true });
    }

    private static MessageHost CreateHost(PartContext node, TotalQuota total) => new(
        new ChainState(node.Offers.Require<IChain>()),
        node.Offers.Require<IBlockList>(),
        node.Offers.Require<IResidents>(),
        total,
        node.Peers,
        HasMembers: !node.Cluster.IsAlone,
        node.Database is DatabaseSettings.PostgreSql ? null : node.Disk,
        node.Meter,
        node.Measure("pushes"),
        node.Loggers.CreateLogger<MessagingPart>(),
        node.Stopping);
}
