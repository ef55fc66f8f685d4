using System.Runtime.CompilerServices;
using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Actors.Supervision;
using Vivim.Chain.Queries;
using Vivim.Messaging.Calls;
using Vivim.Messaging.Delegates;
using Vivim.Messaging.Entities;
using Vivim.Messaging.Operators;
using Vivim.Messaging.Queries;
using Vivim.Messaging.Tables;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Storage.Tables;

namespace Vivim.Messaging;

/// <summary>
/// Circles and mailboxes, as a part of a node (docs/spec/messages.md). It offers <see cref="NodeMessaging"/>,
/// and the delegates' <see cref="IMessenger"/>.
/// </summary>
public sealed class MessagingPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("messaging")
    {
        Serializer = (typeof(CircleSerializer), CircleSerializer.All),
        Regions = [CircleActor.Region, MailboxActor.Region],
        Files = [MessageData.File, MessageData.Export.File],
        SharedSchemas = [MessageData.SharedSchema],
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => MessageSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = MessageSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var database = Open(node);
        var isShared = database is SharedDatabase;
        if (!isShared) node.Databases.Add(node.Folder.PathOf(MessageData.File));
        var store = node.Own(new TableStore("message", database, isShared ? database : Open(node)));
        // A backup reads for long, and must not hold the connection of the mailboxes.
        node.Backup.Include(MessageData.Export, isShared ? database : Open(node));

        yield return NodeStage.Cluster;
        var calls = new PeerCalls(node.Peers, node.Clock);

        yield return NodeStage.Sync;
        node.ImportRestored(MessageData.Export, database);

        yield return NodeStage.Entities;
        var context = new EntityContext(store, new ChangeSignals(), settings.MaxArchiveBytes, node.Clock);
        var entities = await EntityRegions.Start(node.System, context);

        yield return NodeStage.Workers;
        var host = new MessageHost(
            new ChainState(node.Offers.Require<IChain>()),
            node.Offers.Require<IBlockList>(),
            node.Peers,
            HasMembers: !node.Cluster.IsAlone,
            isShared ? null : node.Offers.Require<IDiskRoom>(),
            node.Meter,
            node.Loggers.CreateLogger<MessagingPart>(),
            node.Stopping);
        var server = new MessageServer(host, settings, context, entities, calls);

        // A backup without the home key would come back as another operator.
        if (node.IsFounder) await server.Messaging.GetHome(cancellation);
        if (server.Relay is { } relay)
        {
            node.Meter.CreateObservableGauge(
                "vivim.messages.synced_operators",
                () => relay.SyncedOperators,
                description: "Connected operators to which no entry waits to be pushed");
            Func<CancellationToken, Task> run = relay.Run;
            node.System.ActorOf(Props.Create(() => new PeriodicDuty(run, Relay.Interval, node.Stopping)), "message-relay");
        }

        node.Offers.Add<IMessaging>(node.Offers.Add(server.Messaging));
        node.Offers.Add<IMessenger>(new Messenger(server.Messaging, node.Offers.Require<IChain>(), node.Clock));
        node.GcJobs.Add(new GcJob(settings.Upkeep, server.Prune));
    }

    private static SqlDatabase Open(PartContext node) => node.Own<SqlDatabase>(
        node.Database is DatabaseSettings.PostgreSql shared
            ? new SharedDatabase(shared.ConnectionString, MessageData.SharedSchema)
            : new MessageFile(node.Folder.PathOf(MessageData.File)));
}
