using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Replicas.Graph;
using Vivim.Replicas.Logs;
using Vivim.Social.Content;
using Vivim.Social.Projections;
using Vivim.Storage.Tables;

namespace Vivim.Replicas;

/// <summary>
/// The operator's replicas of people's logs, and the worker GraphSync, as a part of a node (docs/spec/sync.md).
/// It offers <see cref="OperatorReplicas"/> and <see cref="DeviceProofs"/>.
/// </summary>
public sealed class ReplicasPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("replicas")
    {
        Files = [LogData.File, LogData.Export.File],
        SharedSchemas = [LogData.SharedSchema],
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ReplicaSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ReplicaSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var database = Open(node);
        var isShared = database is SharedDatabase;
        if (!isShared) node.Databases.Add(node.Folder.PathOf(LogData.File));
        var store = node.Own(new TableStore("sync", database, isShared ? database : Open(node)));
        var scanner = node.Own(new LogScanner(isShared ? database : Open(node)));
        // A backup reads for long, and must not hold the connection of the callers.
        node.Backup.Include(LogData.Export, isShared ? database : Open(node));

        yield return NodeStage.Cluster;
        var lane = new GraphLane(node.Peers, node.Clock);

        yield return NodeStage.Sync;
        node.ImportRestored(LogData.Export, database);

        yield return NodeStage.Workers;
        var chain = node.Offers.Require<IChain>();
        var disk = isShared ? null : node.Offers.Require<IDiskRoom>();
        node.Offers.Add(new OperatorReplicas(store, scanner, database, chain, disk, settings.Quota, node.Clock));

        var projection = node.Offers.Require<IFollowProjection>();
        var reader = new FollowReader(projection, chain);
        var server = new GraphServer(reader, chain, node.Clock, node.Stopping);
        var round = new GraphRound(reader, projection, chain, node.Clock);
        var peers = new GraphPeers(node.System, node.Peers);
        var devices = node.Offers.Add(new DeviceProofs(chain, lane, peers, node.Clock));
        lane.Listen(async (from, frame) => frame.DeviceRequest is { } request
            ? new() { DeviceAnswer = await devices.Answer(from, request) }
            : new() { Answer = await server.Answer(frame.Request) });
        node.WorkerTypes.Add(
            new WorkerType(settings.GraphSync, 0, _ => new GraphSyncWorker(round, lane, peers, settings.GraphSchedule))
            {
                MostlyWaits = true,
            });
    }

    private static SqlDatabase Open(PartContext node) => node.Own<SqlDatabase>(
        node.Database is DatabaseSettings.PostgreSql shared
            ? new SharedDatabase(shared.ConnectionString, LogData.SharedSchema)
            : new LogFile(node.Folder.PathOf(LogData.File)));
}
