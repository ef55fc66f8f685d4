using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors;
using Vivim.Actors.Disks;
using Vivim.Actors.Peers;
using Vivim.Actors.Supervision;
using Vivim.Chain.Drops;
using Vivim.Chain.Ledger;
using Vivim.Chain.Sync;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Snapshots;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Peers;
using Vivim.Storage.Snapshots;

namespace Vivim.Chain.StateSync;

/// <summary>How a node gets and offers snapshots.</summary>
/// <param name="Fetches">Whether it takes one at its start.</param>
/// <param name="LeastAheadHeights">Heights by which a snapshot must be ahead of the node's own chain to be taken, at least 1.</param>
/// <param name="EveryHeights">It makes one at multiples of this height; 0 for none.</param>
/// <param name="Keep">How many it keeps.</param>
/// <param name="SnapshotFolder">Where.</param>
/// <param name="StagingFolder">Where chunks are that have come.</param>
public sealed record StateSyncSettings(
    GenesisFile Genesis,
    bool Fetches,
    ulong LeastAheadHeights,
    ulong EveryHeights,
    int Keep,
    string SnapshotFolder,
    string StagingFolder,
    string StateDatabase)
    : INoSerializationVerificationNeeded
{
    /// <summary>The room for snapshots. Null if there is no limit.</summary>
    public DiskReserve? Disk { get; init; }
}

/// <summary>
/// The shell of a node's <see cref="StateSyncCore"/>: once at its start, and again where blocks cannot bring the node up. The node's
/// <see cref="SnapshotServer"/> is below it. Both work only while the worker <c>state-sync</c> runs, and fail it with their faults.
/// </summary>
public sealed class StateSyncActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly List<RefusedPeer> refused = [];
    private readonly StateSyncSettings settings;
    private readonly ChunkStaging staging;
    private readonly TimeProvider clock;
    private readonly IActorRef ledger;
    private readonly PeerChannel<SyncMessage> peers;
    private readonly IChainReader chain;
    private IActorRef server = ActorRefs.Nobody;
    private ChannelWriter<Action>? worker;
    private StateSyncCore? core;
    private StateSyncResult? result;
    private string? ended;
    private string? problem;
    private long begunAt;
    private int reused;
    private long bytes;

    public StateSyncActor(
        StateSyncSettings settings, IActorRef ledger, IChainReader chain, PeerChannel<SyncMessage> peers, TimeProvider clock)
    {
        this.settings = settings;
        this.ledger = ledger;
        this.chain = chain;
        this.peers = peers;
        this.clock = clock;
        staging = new ChunkStaging(settings.StagingFolder);
        Receive<BeginStateSync>(begin => Resume(begin.Worker));
        Receive<PauseStateSync>(_ => Pause());
        Receive<NeedSnapshot>(_ => ended is not null && settings.Fetches, _ => ReadTip(isNeeded: true));
        Receive<NeedSnapshot>(_ => { });
        Receive<TipRead>(Begin);
        Receive<HasStateSyncEnded>(_ => ended is not null, _ => Sender.Tell(new StateSyncEnded(ended!)));
        Receive<HasStateSyncEnded>(_ => { });
        Receive<StateSyncInput.Tick>(OnTick);
        Receive<SyncReceived>(Route);
        Receive<SnapshotInstalled>(installed => Feed(new StateSyncInput.Installed(installed.Problem)));
        Receive<ReadStateSync>(_ => Answer());
        Receive<SnapshotServer.DropAll>(_ => server.IsNobody(), _ => Sender.Tell(new Status.Success(null)));
        Receive<SnapshotServer.DropAll>(drop => server.Forward(drop));
        Receive<TipReadFailed>(failed => throw failed.Cause);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="IsNeeded">Blocks cannot bring the node up from this height.</param>
    private sealed record TipRead(ulong Height, ulong LeastAhead, bool IsNeeded) : INoSerializationVerificationNeeded;

    /// <summary>The chain's tip could not be read: state sync begins anew.</summary>
    private sealed record TipReadFailed(Exception Cause) : INoSerializationVerificationNeeded;

    protected override SupervisorStrategy SupervisorStrategy() => new ObservedStrategy(cause =>
    {
        // A node that cannot offer snapshots must still be able to fetch one.
        if (cause is ActorInitializationException) problem = $"no snapshots are offered: {cause.GetBaseException().Message}";
        else worker?.TryComplete(cause);
        server = ActorRefs.Nobody;
        return Directive.Stop;
    });

    protected override void PreRestart(Exception reason, object message)
    {
        worker?.TryComplete(reason);
        base.PreRestart(reason, message);
    }

    private void Resume(ChannelWriter<Action> work)
    {
        worker = work;
        problem = null;
        if (settings.EveryHeights > 0)
        {
            server = Context.ActorOf(Props.Create(() => new SnapshotServer(settings, ledger, chain, peers, work)));
        }

        ReadTip(isNeeded: false);
    }

    /// <summary>A fetch keeps its progress, and later asks again for what it has missed.</summary>
    private void Pause()
    {
        worker = null;
        if (!server.IsNobody()) Context.Stop(server);
        server = ActorRefs.Nobody;
    }

    private void ReadTip(bool isNeeded) =>
        ledger.Read(l => new TipRead(l.Tip.Height, isNeeded ? 1 : GetLeastAhead(l.Tip), isNeeded))
            .PipeTo(Self, failure: e => new TipReadFailed(e));

    /// <summary>
    /// A snapshot replaces the node's blocks, and a short restart must not cost it those. Blocks on demand can make the
    /// configured heights in seconds, so the node must also have been away for as many intervals.
    /// </summary>
    private ulong GetLeastAhead(ChainTip tip)
    {
        var intervalMs = tip.System.Parameters.BlockIntervalMs;
        var awayMs = clock.GetUtcNow().ToUnixTimeMilliseconds() - tip.TimeMs;
        var isRecent = tip is { HasBlocksOnDemand: true, Height: > 0 } && awayMs < (long)(settings.LeastAheadHeights * intervalMs);
        return isRecent ? settings.LeastAheadHeights * Math.Max(1, intervalMs / (uint)ChainTip.BlockFloorMs) : settings.LeastAheadHeights;
    }

    private void Begin(TipRead tip)
    {
        // One is under way, or this one has been over before.
        if (ended is null ? core is not null : !tip.IsNeeded) return;
        if (!settings.Fetches)
        {
            End("it is switched off, or there are no other nodes");
            return;
        }

        if (tip.IsNeeded)
            log.Warning("no other node keeps block {0} any more: this node waits for a snapshot of the state", tip.Height + 1);
        ended = null;
        core = new StateSyncCore(settings.Genesis, tip.Height, tip.Height + tip.LeastAhead, tip.IsNeeded);
        Timers.StartPeriodicTimer(nameof(StateSyncInput.Tick), new StateSyncInput.Tick(), SyncCore.TickInterval);
        Feed(new StateSyncInput.Tick());
    }

    private void Route(SyncReceived received)
    {
        switch (received.Message)
        {
            case SyncMessage.GetSnapshots when server.IsNobody():
                peers.Send(received.From, new SyncMessage.Snapshots([]));
                break;
            case SyncMessage.GetSnapshots or SyncMessage.GetManifest or SyncMessage.GetChunk:
                server.Tell(received);
                break;
            case SyncMessage.Snapshot message:
                Feed(new StateSyncInput.Received(received.From, message, peers.IsStranger(received.From)));
                break;
        }
    }

    private void OnTick(StateSyncInput.Tick tick)
    {
        if (core?.Phase == StateSyncPhase.Installing) Context.System.EventStream.Publish(new SnapshotProgress());
        Feed(tick);
    }

    private void Feed(StateSyncInput input)
    {
        if (core is null || (worker is null && input is not StateSyncInput.Installed)) return;
        foreach (var output in core.Apply(input)) Do(output);
    }

    private void Do(StateSyncOutput output)
    {
        switch (output)
        {
            case StateSyncOutput.Broadcast { Message: var message }:
                peers.Send(PeerId.Everybody, message);
                break;
            case StateSyncOutput.Send { To: var to, Message: var message }:
                peers.Send(to, message);
                break;
            case StateSyncOutput.Begin { Manifest: var manifest }:
                OnBegin(manifest);
                break;
            case StateSyncOutput.Keep { Manifest: var manifest, Index: var index, Body: var body }:
                bytes += body.Length;
                staging.Save(manifest.Chunks, index, body);
                Context.System.EventStream.Publish(new SnapshotProgress());
                break;
            case StateSyncOutput.Install { Manifest: var manifest }:
                ledger.Tell(new InstallSnapshot(manifest, staging.Rows(manifest.Chunks)));
                break;
            case StateSyncOutput.Drop drop:
                log.LogDrop(drop.From, drop.Message, drop.Reason);
                break;
            case StateSyncOutput.Blame { Peer: var peer, Reason: var reason }:
                refused.Add(new RefusedPeer(peer, reason));
                log.Warning(
                    "the peer {0} is refused, nothing more is asked of it for this state sync: {1}", Context.System.NameOf(peer), reason);
                peers.Penalize(peer, Penalty.Major, $"lied in a state sync: {reason}");
                break;
            case StateSyncOutput.End { Why: var why }:
                End(why);
                break;
        }
    }

    private void OnBegin(SnapshotManifest manifest)
    {
        begunAt = clock.GetTimestamp();
        var found = staging.Find(manifest.Chunks);
        reused = found.Count;
        log.Info(
            "getting the state of height {0} in {1} chunks, {2} bytes; {3} chunks are here from before",
            manifest.Height,
            manifest.Chunks.Count,
            manifest.Chunks.Bytes,
            reused);
        Feed(new StateSyncInput.Found(found));
    }

    private void End(string why)
    {
        Timers.Cancel(nameof(StateSyncInput.Tick));
        ended = why;
        if (core?.Installed is { } manifest)
            result = new StateSyncResult(manifest.Height, manifest.Chunks.Count, reused, bytes, clock.GetElapsedTime(begunAt));
        staging.Clear();
        if (settings.Fetches) log.Info("state sync: {0}", why);
        Context.System.EventStream.Publish(new StateSyncEnded(why));
    }

    private void Answer()
    {
        var (phase, missing, newest) = (core?.Phase ?? StateSyncPhase.Asking, core?.Missing ?? 0, chain.Heights().Newest);
        if (ended is not null) phase = StateSyncPhase.Ended;
        var own = new StateSyncStatus(
            settings.Fetches, phase, ended, missing, result, [.. refused], settings.EveryHeights, null, 0, 0, 0, problem);
        if (server.IsNobody())
        {
            Sender.Tell(own);
            return;
        }

        server.Ask<SnapshotServer.Served>(new SnapshotServer.ReadServed(), AnswerLimit).PipeTo(
            Sender,
            success: served => own with
            {
                Newest = served.Newest,
                Height = newest,
                ChunksServed = served.Chunks,
                BytesServed = served.Bytes,
                Problem = served.Problem,
            },
            failure: _ => own with { Problem = "the snapshot server does not answer" });
    }
}
