using System.Text.Json;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Telemetry;
using Vivim.Actors.Workers;
using Vivim.Agents.Sightings;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.Queries;
using Vivim.Transport.Queries;

namespace Vivim.Agents.Health;

/// <summary>What a node answers to a request about one peer, or one other operator.</summary>
/// <param name="Changed">Whether the request had an effect.</param>
/// <param name="Problem">Why the request is refused, or for a check, what is still wrong.</param>
internal sealed record LinkAnswer(bool Changed = false, string? Problem = null);

/// <inheritdoc cref="NodeWorkers.Place"/>
internal sealed record Placement(string Worker, string Node);

/// <summary>
/// Serves one node's metrics, links, deliveries and sightings on the worker bus, because the agent may run on any other node.
/// The bus hands over one request at a time, so none waits for a dial.
/// </summary>
/// <param name="peers">Null if the node has no transport.</param>
internal sealed class NodeEndpoint(
    IChain chain, NodeHealth health, StorageWatch storage, IDeliveries deliveries, NodePeers? peers, TimeProvider clock)
{
    public const string TypeName = "node-health";
    public const string Measure = "measure";
    public const string MeasureUsage = "measure_usage";
    public const string PlaceWorker = "place_worker";
    public const string ExchangeSightings = "exchange_sightings";
    public const string CheckLink = "check_link";
    public const string CheckDelivery = "check_delivery";
    public const string RestoreBan = "restore_ban";

    /// <summary>With <see cref="MaxCutLinks"/>, this keeps an answer within the bus's payload limit.</summary>
    public const int MaxCauseLength = 256;

    private const uint LongGapIntervals = 10;
    private const int MaxCutLinks = 32;

    /// <summary>Anybody can name operators that do not exist, and each that is reported gets a decision.</summary>
    private const int MaxStuckDeliveries = 5;

    public required PartMeters Meters { private get; init; }

    public required Offered<NodeWorkers> Workers { private get; init; }

    /// <summary>Null if the node has no link to other operators.</summary>
    public required SightingTopic? Sightings { private get; init; }

    /// <summary>Returns the id under which a node's endpoint listens.</summary>
    public static string GetAddress(string node) => $"{TypeName}-{node}";

    /// <summary>Makes a cause one short line.</summary>
    public static string Shorten(string cause) => PrintableText.Of(cause, MaxCauseLength);

    /// <summary>Answers a request. Both payloads are JSON.</summary>
    public async Task<ReadOnlyMemory<byte>> Answer(WorkerMessage request, CancellationToken cancellation)
    {
        object answer = request.Type switch
        {
            Measure => await ReadMetrics(cancellation),
            MeasureUsage => NodeUsage.Measure(Meters),
            PlaceWorker => Place(Read<Placement>()),
            ExchangeSightings => Sightings is null ? [] : await Sightings.Exchange(Sighting.Decode(Read<byte[]>()), cancellation),
            CheckDelivery or Remedy.RetryDelivery => await HandleDelivery(request.Type, Read<string>(), cancellation),
            _ => HandleLink(request.Type, Read<string>()),
        };
        return JsonSerializer.SerializeToUtf8Bytes(answer);

        T Read<T>() => JsonSerializer.Deserialize<T>(request.Payload.Span)!;
    }

    private bool Place(Placement placement)
    {
        Workers.Value.Place(placement.Worker, placement.Node);
        return true;
    }

    private async Task<NodeMetrics> ReadMetrics(CancellationToken cancellation)
    {
        var reading = storage.Read(cancellation);
        var status = await chain.Status.Read(cancellation);
        var (disk, backups) = await reading;
        var probes = health.Read();

        // Strangers come and go, and anybody can make any number of them.
        var links = (peers?.List() ?? []).Where(peer => peer.Standing.IsProtected).ToLookup(IsLinked);
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var newestMs = chain.Heads?.View.Head.TimeMs ?? status.Ledger?.Tip.TimeMs ?? nowMs;

        // Mined blocks come at random, and a gap of a few intervals is no stall.
        var minIntervalMs = LongGapIntervals * (chain.Genesis.Work?.IntervalMs ?? 0);
        return new NodeMetrics
        {
            IsStarting = Workers.Find() is null,
            Height = status.Newest,
            NetworkHeight = status.Sync?.NetworkHeight ?? status.Newest,
            BlockAge = TimeSpan.FromMilliseconds(nowMs - newestMs),
            ToleratedLag = chain.State.CountHeights(HealthCore.MaxSlotsBehind),
            EmptyBlockInterval = status.Ledger is { } ledger
                ? TimeSpan.FromMilliseconds(Math.Max(minIntervalMs, ledger.Tip.System.Parameters.EmptyBlockIntervalMs))
                : null,
            PendingTransactions = status.PoolPending,
            LinkedPeers = links[true].Count(),
            CutLinks = [.. links[false].Take(MaxCutLinks).Select(Describe)],
            Problems = probes.Problems,
            ChainProblem = probes.Results.FirstOrDefault(probe => probe.Name == "chain")?.Problem,
            IsStanding = status.Sync is { Remaining: null },
            NeedsSnapshot = status.Sync is { IsCutOff: true },
            LowDisk = disk,
            Backups = backups is { Obstacle: { } obstacle } ? backups with { Obstacle = Shorten(obstacle) } : backups,
            StuckDeliveries = [.. deliveries.ListStuck().Take(MaxStuckDeliveries).Select(Shorten)],
        };
    }

    private async Task<LinkAnswer> HandleDelivery(string type, string @operator, CancellationToken cancellation)
    {
        if (await deliveries.Check(@operator, cancellation) is not { } stuck) return new();
        if (type == CheckDelivery || !stuck.CanRetry)
        {
            return new(Problem: $"the messages still wait: {Shorten(stuck.Cause)}");
        }

        deliveries.Retry(@operator);
        return new(Changed: true);
    }

    private LinkAnswer HandleLink(string type, string peerId)
    {
        if (peers is null) return new(Problem: "the node has no transport");
        if (!PeerId.TryParse(peerId, out var peer)) return new(Problem: "the peer is not a libp2p peer id");
        var view = peers.Show(peer);
        var link = Describe(view);
        return type switch
        {
            CheckLink => IsLinked(view) ? new() : new(Problem: $"the peer is still cut off: {link.Cause}"),
            RestoreBan => new(Changed: peers.BanTemporarily(peer, "its automatic ban is restored")),
            // An operator may have banned or disconnected the peer since the proposal.
            _ when link.Ban == BanKind.Operator => new(Problem: "an operator has banned the peer; see: vivim peers unban"),
            _ when !link.IsWanted => new(Problem: "the node does not dial this peer; see: vivim peers connect"),
            Remedy.ReconnectPeer when link.Ban != BanKind.None => new(Problem: $"the peer is banned: {link.Cause}"),
            Remedy.ReconnectPeer => new(Changed: !IsLinked(view) && peers.Redial(peer)),
            Remedy.LiftBan => LiftBan(peers, peer),
            _ => new(Problem: $"the node knows no request of type {type}"),
        };
    }

    private static LinkAnswer LiftBan(NodePeers peers, PeerId peer)
    {
        var wasBanned = peers.LiftTemporaryBan(peer);
        peers.Redial(peer);
        return new LinkAnswer(Changed: wasBanned);
    }

    private static bool IsLinked(PeerView peer) => peer.Connections.Any(connection => connection.IsActive);

    private static CutLink Describe(PeerView peer)
    {
        var ban = peer.Standing.Ban switch
        {
            null => BanKind.None,
            { Until: null } => BanKind.Operator,
            _ => BanKind.Automatic,
        };
        var cause = peer.Standing.Ban?.Reason ?? peer.Standing.LastError ?? "it has not said hello";
        return new CutLink(peer.Peer.Value, peer.WantedAt.Count > 0, ban, Shorten(cause));
    }

    private static StuckDelivery Shorten(StuckDelivery stuck) =>
        stuck with { Operator = Shorten(stuck.Operator), Cause = Shorten(stuck.Cause) };
}
