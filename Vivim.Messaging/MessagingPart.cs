using System.Runtime.CompilerServices;
using Akka.Actor;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Actors.Supervision;
using Vivim.Chain.Queries;
using Vivim.Messaging.Calls;
using Vivim.Messaging.Entities;
using Vivim.Messaging.Operators;
using Vivim.Messaging.Tables;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Storage.Tables;

namespace Vivim.Messaging;

/// <summary>
/// Circles and mailboxes, as a part of a node (docs/spec/messages.md). It offers <see cref="NodeMessaging"/>.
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
        Serve(node, settings, context, entities, calls);
        node.GcJobs.Add(new GcJob(settings.Upkeep, stopping => Upkeep(context, settings.Keep, stopping)));
    }

    private static SqlDatabase Open(PartContext node) => node.Own<SqlDatabase>(
        node.Database is DatabaseSettings.PostgreSql shared
            ? new SharedDatabase(shared.ConnectionString, MessageData.SharedSchema)
            : new MessageFile(node.Folder.PathOf(MessageData.File)));

    private static void Serve(
        PartContext node, MessageSettings settings, EntityContext context, EntityRegions entities, PeerCalls calls)
    {
        var chain = node.Offers.Require<IChain>();
        var blocks = node.Offers.Require<IBlockList>();
        var home = new HomeKey(context.Store, chain.Genesis.ChainId);
        var routes = new Routes(chain, context.Store);
        var links = new OperatorLinks(node.Peers, calls, home, hasMembers: !node.Cluster.IsAlone, node.Clock);
        var mailboxes = new MailboxReader(context.Store, chain, blocks, node.Clock);
        var intake = new EntryIntake(chain, entities, blocks, settings.Quotas, node.Clock)
        {
            Disk = node.Database is DatabaseSettings.PostgreSql ? null : node.Offers.Require<IDiskRoom>(),
            Routes = routes,
            Stored = node.Meter.CreateCounter<long>("vivim.messages.entries", description: "Entries appended to circles"),
        };
        var relay = new Relay(context.Store, home, routes, links, node.Clock);
        var server = new PeerServer(calls, links, home, intake, mailboxes) { Stopping = node.Stopping };
        context.Signals.Forward = topics =>
        {
            relay.Notice(topics, isWrittenHere: true);
            if (!node.Cluster.IsAlone) calls.Announce(topics);
        };
        calls.Listen(server.Answer, topics =>
        {
            context.Signals.Wake(topics);
            relay.Notice(topics, isWrittenHere: false);
        });
        if (links.IsEnabled)
        {
            Func<CancellationToken, Task> run = relay.Run;
            node.System.ActorOf(Props.Create(() => new PeriodicDuty(run, Relay.Interval, node.Stopping)), "message-relay");
        }

        var operators = new OperatorClient(links, home, routes, mailboxes);
        var messaging = new NodeMessaging(context, entities, intake, mailboxes, operators, home)
        {
            Options = settings.Options,
            Ice = settings.Ice,
        };
        node.Offers.Add<IMessaging>(node.Offers.Add(messaging));
    }

    private static async Task<string> Upkeep(EntityContext context, TimeSpan keep, CancellationToken cancellation)
    {
        var oldest = CircleCore.SequenceAt(context.NowMs - (long)keep.TotalMilliseconds);
        var expired = await Repeat(sql => EntryTable.DropExpired(sql, context.NowMs));
        var old = await Repeat(sql => EntryTable.DeleteBefore(sql, oldest));
        return $"{expired} expired messages and {old} old entries are deleted";

        // Small steps let new messages through in between.
        async Task<int> Repeat(Func<Sql, int> step)
        {
            var total = 0;
            while (await context.Store.Write(step, cancellation) is var count and > 0) total += count;
            return total;
        }
    }
}
