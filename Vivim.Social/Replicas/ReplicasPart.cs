using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Projections;
using Vivim.Social.Replicas.Graph;
using Vivim.Social.Replicas.Logs;

namespace Vivim.Social.Replicas;

/// <summary>
/// The operator's replicas of people's logs, and the worker GraphSync, as a part of a node (docs/spec/sync.md).
/// It offers <see cref="OperatorReplicas"/> and <see cref="DeviceProofs"/>.
/// </summary>
public sealed class ReplicasPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("replicas")
    {
        Tables = LogData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ReplicaSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ReplicaSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var store = node.Tables.Open(LogData.Tables);
        var scanner = node.Own(new LogScanner(store.Connect()));
        var total = new TotalQuota("sync.total-bytes", "synced logs", settings.TotalBytes);
        node.Holdings.AddTotal(total, store, LogData.Sizes);
        node.Holdings.AddOwners(store, LogData.Owners);
        node.Holdings.AddEraser(store, LogData.Erasure);

        yield return NodeStage.Cluster;
        var lane = new GraphLane(node.Peers, node.Measure("peer-requests"), node.Clock);

        yield return NodeStage.Workers;
        var chain = node.Offers.Require<IChain>();
        var disk = node.Database is DatabaseSettings.PostgreSql ? null : node.Disk;
        var gate = node.Own(new CompactionGate(node.Clock));
        var meter = new CompactionMeter(node.Meter);
        node.Offers.Add(new OperatorReplicas(store, scanner, chain, disk, settings.Quota, gate, meter, node.Clock)
        {
            Residents = node.Offers.Require<IResidents>(),
            Total = total,
            SignalChange = node.Offers.Require<IMessaging>().SignalMailbox,
        });

        var projection = node.Offers.Require<IFollowProjection>();
        var follows = CreateReader(new FollowRelation(projection));
        var friendships = CreateReader(new FriendshipRelation(projection));
        var followServer = new GraphServer(follows, chain, node.Clock, node.Stopping);
        var friendServer = new GraphServer(friendships, chain, node.Clock, node.Stopping);
        var peers = new GraphPeers(node.System, node.Peers);
        var devices = node.Offers.Add(new DeviceProofs(chain, lane, peers, node.Clock));
        node.Offers.Add<IDeviceProofs>(devices);
        lane.Listen(async (from, frame) => frame.DeviceRequest is { } request
            ? new() { DeviceAnswer = await devices.Answer(from, request) }
            : new() { Answer = await ServerOf(frame.Request.IsOfFriendships).Answer(frame.Request) });
        node.AddWorkers(
            new WorkerType(settings.GraphSync, 0, _ => CreateWorker()) { MostlyWaits = true, IsOptional = true });

        EdgeReader CreateReader(IRelation relation) =>
            new(relation, chain, settings.MaxGraphEdges, node.Clock, node.Loggers.CreateLogger<EdgeReader>());

        GraphServer ServerOf(bool isOfFriendships) => isOfFriendships ? friendServer : followServer;

        GraphSyncWorker CreateWorker() => new(
            new GraphRound(follows, chain, node.Clock),
            new GraphRound(friendships, chain, node.Clock),
            lane,
            peers,
            settings.GraphSchedule);
    }
}
