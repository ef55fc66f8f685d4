using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Peers;
using Vivim.Chain.Drops;
using Vivim.Chain.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>A message from another node.</summary>
public sealed record SyncReceived(PeerId From, SyncMessage Message) : INoSerializationVerificationNeeded;

/// <summary>How far behind its peers is this node? Answered by <see cref="SyncProgress"/>.</summary>
public sealed record ReadSyncProgress : INoSerializationVerificationNeeded;

/// <summary>The shell of a node's <see cref="SyncCore"/>: catches up with other nodes, and serves them.</summary>
public sealed class SyncActor : ReceiveActor, IWithTimers
{
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly SyncCore core = new(Ed25519Scheme.Instance);
    private readonly IActorRef ledger;
    private readonly IChainReader chain;
    private readonly PeerChannel<SyncMessage> peers;
    private readonly IActorRef stateSync;
    private readonly KnownHeights known;

    /// <param name="stateSync">
    /// Receives the snapshot messages. No blocks are requested until it has published <see cref="StateSyncEnded"/>. Pass <c>Nobody</c> if
    /// there are no snapshots.
    /// </param>
    /// <param name="known">Is told what the other nodes tell of their heights.</param>
    public SyncActor(IActorRef ledger, IChainReader chain, PeerChannel<SyncMessage> peers, IActorRef stateSync, KnownHeights known)
    {
        this.ledger = ledger;
        this.chain = chain;
        this.peers = peers;
        this.stateSync = stateSync;
        this.known = known;
        if (!stateSync.IsNobody()) Feed(new SyncInput.Hold(true));
        Receive<BlockCommitted>(committed => Feed(new SyncInput.TipReached(committed.Tip)));
        Receive<SyncReceived>(received => received.Message is SyncMessage.Snapshot, stateSync.Forward);
        Receive<StateSyncEnded>(_ => Feed(new SyncInput.Hold(false)));
        Receive<SyncReceived>(received => Feed(new SyncInput.Received(received.From, received.Message)));
        Receive<SyncInput.Tick>(OnTick);
        Receive<ReadSyncProgress>(_ => Sender.Tell(core.Progress));
        Receive<TipUnread>(unread => throw unread.Cause);
        Receive<BlocksUnread>(unread => log.Warning(unread.Cause, "blocks cannot be read for a peer"));
        Receive<ChainTip>(tip => Feed(new SyncInput.TipReached(tip)));
    }

    /// <summary>The ledger has not answered at the start.</summary>
    private sealed record TipUnread(Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record BlocksUnread(Exception Cause) : INoSerializationVerificationNeeded;

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The channel of blocks and snapshots.</summary>
    public static PeerChannel<SyncMessage> ChannelOn(PeerRouter router) =>
        new(router, new PeerLane("sync", SyncMessage.MaxSize), static message => message.ToBytes(), SyncMessage.FromBytes);

    protected override void PreStart()
    {
        var self = Self;
        peers.Listen((from, message) => self.Tell(new SyncReceived(from, message), ActorRefs.NoSender));
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
        Context.System.EventStream.Subscribe<StateSyncEnded>(Self);
        stateSync.Tell(new HasStateSyncEnded());
        // Read after the subscription, so that no commit falls in between.
        ledger.Read(l => l.Tip).PipeTo(Self, failure: e => new TipUnread(e));
        Timers.StartPeriodicTimer(nameof(SyncInput.Tick), new SyncInput.Tick(), SyncCore.TickInterval);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void OnTick(SyncInput.Tick tick)
    {
        Feed(tick);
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
                Task.Run(() => peers.Send(to, new SyncMessage.Blocks(Read(from)))).PipeTo(Self, failure: e => new BlocksUnread(e));
                break;
            case SyncOutput.Commit { Block: var (block, certificate) }:
                ledger.Tell(new CommitBlock(block, certificate));
                break;
            case SyncOutput.Drop drop:
                log.LogDrop(drop.From, drop.Message, drop.Reason);
                break;
            case SyncOutput.Blame { Peer: var peer, Reason: var reason }:
                log.Warning("the peer {0} is not asked for a while: {1}", peer, reason);
                break;
        }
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
