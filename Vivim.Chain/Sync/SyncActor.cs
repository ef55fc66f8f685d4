using Akka.Actor;
using Akka.Event;
using Vivim.Actors;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Peers;
using Vivim.Chain.Drops;
using Vivim.Chain.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>A message from another node.</summary>
public sealed record SyncReceived(PeerId From, SyncMessage Message) : INoSerializationVerificationNeeded;

/// <summary>Gossip has brought a certificate of this height, perhaps from beyond the connected peers.</summary>
public sealed record TipHeard(ulong Height) : INoSerializationVerificationNeeded;

/// <summary>How far behind its peers is this node? Answered by <see cref="SyncProgress"/>.</summary>
public sealed record ReadSyncProgress : INoSerializationVerificationNeeded;

/// <summary>The shell of a node's <see cref="SyncCore"/>: catches up with other nodes, and serves them.</summary>
public sealed class SyncActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan HandleLimit = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly SyncCore core;
    private readonly HeightProofCore proofs = new(Ed25519Scheme.Instance);

    /// <summary>Outsiders take turns at reading blocks, so that together they use one processor at most.</summary>
    private readonly CallerTurns reads = new(atOnce: 1);

    private readonly HashSet<PeerId> beingServed = [];
    private readonly IActorRef ledger;
    private readonly IChainReader chain;
    private readonly PeerChannel<SyncMessage> peers;
    private readonly IActorRef stateSync;
    private readonly KnownHeights known;
    private ChainTip? tip;
    private ulong heard;
    private bool hasSeenFork;
    private Hash256 pathEnd;
    private byte[] path = [];

    /// <param name="stateSync">
    /// Receives the snapshot messages. No blocks are requested until it has published <see cref="StateSyncEnded"/>. Pass <c>Nobody</c> if
    /// there are no snapshots.
    /// </param>
    /// <param name="known">Is told what the other nodes tell of their heights.</param>
    /// <param name="leadsChain">See <see cref="SyncCore"/>.</param>
    public SyncActor(
        IActorRef ledger,
        IChainReader chain,
        PeerChannel<SyncMessage> peers,
        IActorRef stateSync,
        KnownHeights known,
        Func<ChainTip, bool>? leadsChain)
    {
        core = new SyncCore(Ed25519Scheme.Instance, leadsChain);
        this.ledger = ledger;
        this.chain = chain;
        this.peers = peers;
        this.stateSync = stateSync;
        this.known = known;
        if (!stateSync.IsNobody()) Feed(new SyncInput.Hold(true));
        Receive<BlockCommitted>(committed => OnTip(committed.Tip));
        Receive<SyncReceived>(received => received.Message is SyncMessage.Snapshot, stateSync.Forward);
        Receive<StateSyncEnded>(_ => Feed(new SyncInput.Hold(false)));
        Receive<SyncReceived>(OnReceived);
        Receive<SyncInput.Tick>(OnTick);
        Receive<TipHeard>(OnTipHeard);
        Receive<ReadSyncProgress>(_ => Sender.Tell(ReadProgress()));
        Receive<TipUnread>(unread => throw unread.Cause);
        Receive<Served>(served =>
        {
            beingServed.Remove(served.Peer);
            if (served.Blocks is { } blocks) peers.Send(served.Peer, blocks);
            else log.Warning(served.Failure, "blocks cannot be read for a peer");
        });
        Receive<ChainTip>(OnTip);
    }

    /// <summary>The ledger has not answered at the start.</summary>
    private sealed record TipUnread(Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record Served(PeerId Peer, SyncMessage.Blocks? Blocks, Exception? Failure) : INoSerializationVerificationNeeded;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The channel of blocks and snapshots.</summary>
    public static PeerChannel<SyncMessage> ChannelOn(PeerRouter router) =>
        new(router, new PeerLane("sync", SyncMessage.MaxSize), static message => message.ToBytes(), SyncMessage.FromBytes);

    protected override void PreStart()
    {
        var self = Self;
        peers.ListenAndHold((from, message) =>
        {
            self.Tell(new SyncReceived(from, message), ActorRefs.NoSender);
            // The answer shows that the message is handled, so an outsider cannot fill this mailbox.
            return from.IsMember ? Task.CompletedTask : self.Ask<SyncProgress>(new ReadSyncProgress(), HandleLimit);
        });
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
        Context.System.EventStream.Subscribe<StateSyncEnded>(Self);
        stateSync.Tell(new HasStateSyncEnded());
        // Read after the subscription, so that no commit falls in between.
        ledger.Read(l => l.Tip).PipeTo(Self, failure: e => new TipUnread(e));
        Timers.StartPeriodicTimer(nameof(SyncInput.Tick), new SyncInput.Tick(), SyncCore.TickInterval);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void OnTip(ChainTip reached)
    {
        if (tip is null || reached.Height > tip.Height) tip = reached;
        Feed(new SyncInput.TipReached(reached));
    }

    private void OnTipHeard(TipHeard proven)
    {
        heard = Math.Max(heard, proven.Height);
        Feed(new SyncInput.Proven(proven.Height));
    }

    /// <summary>A node whose peers all lag, or withhold blocks, still learns that it is behind.</summary>
    private SyncProgress ReadProgress()
    {
        var progress = core.Progress;

        // A certificate does not tell its branch.
        return !hasSeenFork && !core.IsLeading && heard > Math.Max(progress.NetworkHeight, progress.Height + 1)
            ? progress with { NetworkHeight = heard }
            : progress;
    }

    private void OnReceived(SyncReceived received)
    {
        var (from, message) = received;
        switch (message)
        {
            case SyncMessage.GetProof when tip?.Certificate is { } certificate:
                peers.Send(from, new SyncMessage.Proof(certificate, tip.LastValidators) { Path = GetPath(tip) });
                return;
            case SyncMessage.Proof proof when tip is not null:
                if (proofs.Take(from, proof, tip, peers.IsStranger(from)) is { } lie) peers.Penalize(from, Penalty.Major, lie);
                Feed(new SyncInput.Proven(proofs.Proven));
                return;
            case SyncMessage.Tip told when tip is not null && !from.IsMember && proofs.Doubts(from, told.Height, tip):
                peers.Send(from, new SyncMessage.GetProof());
                break;
        }

        Feed(new SyncInput.Received(from, message, peers.IsStranger(from)));
    }

    /// <summary>Elections can replace all validators that a new node knows. The path is read once for each set.</summary>
    private byte[] GetPath(ChainTip at)
    {
        if (!at.System.Policy.HasHadElections || pathEnd == at.LastValidators.Hash) return path;
        path = HeightProofCore.EncodePath(chain.SetChangesBelow(at.Height));
        pathEnd = at.LastValidators.Hash;
        return path;
    }

    private void OnTick(SyncInput.Tick tick)
    {
        Feed(tick);
        foreach (var liar in tip is null ? [] : proofs.Tick(tip))
            peers.Penalize(liar, Penalty.Major, "claimed a height that it did not prove");
        known.Tell(core.PeerHeights);
        // Said again until it has helped: whoever is told begins once.
        if (core.Progress.IsCutOff) stateSync.Tell(new NeedSnapshot());
    }

    private void Feed(SyncInput input)
    {
        foreach (var output in core.Apply(input)) Do(output);
    }

    private void Do(SyncOutput output)
    {
        switch (output)
        {
            case SyncOutput.Broadcast { Message: var message }:
                peers.Send(PeerId.Everybody, message);
                break;
            case SyncOutput.Send { To: var to, Message: var message }:
                peers.Send(to, message);
                break;
            case SyncOutput.Serve { To: var to, From: var from }:
                Serve(to, from);
                break;
            case SyncOutput.Commit { Block: var (block, certificate) }:
                ledger.Tell(new CommitBlock(block, certificate));
                break;
            case SyncOutput.Drop drop:
                log.LogDrop(drop.From, drop.Message, drop.Reason);
                break;
            case SyncOutput.Forked forked:
                hasSeenFork = true;
                log.Error(
                    "the chain has forked: the peer {0} has another block {1}, as after a validator's recovery from an old backup. "
                    + "Stop the node whose chain no longer grows, remove its chain.db, state.db and feeds.db, and start it",
                    Context.System.NameOf(forked.Peer),
                    forked.Height);
                break;
            case SyncOutput.Blame { Peer: var peer, Reason: var reason }:
                log.Warning("the peer {0} is not asked for a while: {1}", Context.System.NameOf(peer), reason);
                peers.Penalize(peer, Penalty.Major, $"sent a block that is not final: {reason}");
                break;
        }
    }

    /// <summary>An outsider has one request under way at a time, and all strangers share one turn.</summary>
    private void Serve(PeerId to, ulong from)
    {
        if (!to.IsMember && !beingServed.Add(to)) return;
        var served = to.IsMember ? Load() : reads.Run(peers.IsStranger(to) ? "" : to.Value, Load, CancellationToken.None);
        served.PipeTo(Self, failure: e => new Served(to, Blocks: null, e));

        Task<Served> Load() => Task.Run(() => new Served(to, new SyncMessage.Blocks(Read(from)), Failure: null));
    }

    private List<CertifiedBlock> Read(ulong from)
    {
        var blocks = new List<CertifiedBlock>();
        var size = 0;
        while (blocks.Count < SyncMessage.MaxBlocks && chain.Read(from + (ulong)blocks.Count) is { } record)
        {
            size += record.Block.Length + record.Certificate.Length;
            if (blocks.Count > 0 && size > SyncMessage.PreferredSize) break;
            blocks.Add(new CertifiedBlock(Block.FromBytes(record.Block), CommitCertificate.FromBytes(record.Certificate)));
        }

        return blocks;
    }
}
