using Akka.Actor;
using Akka.Event;
using Akka.Routing;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Actors.Parts;
using Vivim.Actors.Supervision;
using Vivim.Chain.CompactBlocks;
using Vivim.Chain.Consensus;
using Vivim.Chain.Gossip;
using Vivim.Chain.Ledger;
using Vivim.Chain.Metrics;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Chain.Recovery;
using Vivim.Chain.StateSync;
using Vivim.Chain.Sync;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Hosting;

/// <summary>The chain's actors that run on every node, and the signals that notify queries of commits.</summary>
internal sealed class ChainActors
{
    /// <summary>
    /// Every mined block changes the same two keys. Without these flushes, a start would replay all of them.
    /// </summary>
    private const ulong MinedFlushHeights = 1_000;

    private readonly UpgradeWatch upgrades;
    private readonly uint firstIdleMs;
    private volatile ChainTip tip;

    /// <summary>Starts them.</summary>
    public ChainActors(PartContext node, ChainSettings settings, ChainStores stores)
    {
        var (system, clock, genesis) = (node.System, node.Clock, stores.Network.Genesis);
        tip = stores.Ledger.Tip;
        firstIdleMs = genesis.Parameters.EmptyBlockIntervalMs;
        upgrades = new UpgradeWatch(node.Health, clock, node.Loggers.CreateLogger<UpgradeWatch>());
        upgrades.Update(tip);
        Heights.Advance(stores.Ledger.Tip.Height, stores.Ledger.Tip.NextSlot);
        Known = new KnownHeights(Heights, clock);
        Accepted = new AcceptedTransactions(clock);
        var recent = new RecentEnvelopes(clock);
        Recent = node.Peers.Outsiders is not null && stores.Branches is null ? recent : null;
        system.ActorOf(Props.Create(() => new CommitBridge(this)), "commit-bridge");
        system.ActorOf(Props.Create(() => new ClockWatch(clock)), "clock-watch");

        var verified = new VerifiedSignatures();
        var hasPeers = !node.Cluster.IsAlone || node.Peers.Outsiders is not null;
        // A snapshot is trusted for its certificate, so a mined chain has none.
        var servesSnapshots = hasPeers && stores.Branches is null;
        var snapshots = settings.StateSync.Of(genesis, node.Folder, servesSnapshots) with { Disk = node.Disk };

        // A later snapshot could only be of a branch that a recovery has given up, and would replace the new blocks.
        var leaders = stores.ListRecoveredKeys(node.Folder);
        Func<ChainTip, bool> leads = at => at.Validators.HasQuorumAmong(leaders);
        if (leads(tip)) snapshots = snapshots with { LeastAheadHeights = int.MaxValue };
        var flushHeights = stores.Branches is null ? snapshots.EveryHeights : MinedFlushHeights;
        var ledger = Props.Create(() => new LedgerActor(stores.Ledger, verified, settings.KeepBlocks, flushHeights, Capacity));
        Ledger = system.ActorOf(ledger.WithDispatcher(LedgerActor.Dispatcher), "ledger");
        Verifiers = StartVerifiers(node, settings, genesis.ChainId, verified);

        var peers = SyncActor.ChannelOn(node.Peers);
        var stateSync = Props.Create(() => new StateSyncActor(snapshots, Ledger, stores.Reader, peers, clock));
        StateSync = system.ActorOf(stateSync.WithDispatcher(SignatureVerifier.Dispatcher), "state-sync");
        Mining = stores.Branches is { } branches ? new MiningNode(node, settings, stores, branches, Ledger, Known) : null;
        Sync = Mining?.Branches
            ?? system.ActorOf(Props.Create(() => new SyncActor(Ledger, stores.Reader, peers, StateSync, Known, leads)), "sync");

        Foreign = new ForeignValidators(
            node.Peers, [.. stores.Network.Proposers.Values], settings.DelegationSequence, () => tip, recent, clock, system.Log);
        Signers = new SignerChannels(node.Peers);
        Gossip = hasPeers ? node.Own(new PoolGossip(node.Peers, Foreign, Pool, genesis.ChainId, clock)) : null;
        if (node.Peers.Gossip is { } topics && Mining is null)
        {
            node.StartLoop(new TipTopic(topics, () => tip, height => Sync.Tell(new TipHeard(height))).Loop);
        }

        node.DependOn("actors", Ledger, Verifiers, StateSync, Sync);
        node.Own(node.Stopping.Register(EndWaits));
        _ = node.Health.Watch(LedgerProbe(Ledger), new ChainProbe(Sync, StateSync, Heights, () => LongestPause, clock).Probe);
        if (Mining is not null) _ = node.Health.Watch(Mining.Probe);
    }

    /// <summary>The last commit, or else the genesis.</summary>
    public ChainTip Tip => tip;

    /// <summary>As the last commit has left them.</summary>
    public ChainParameters Parameters => tip.System.Parameters;

    /// <summary>By how much proposals have lengthened the interval of empty blocks since the genesis.</summary>
    public TimeSpan IdleGrowth => TimeSpan.FromMilliseconds(Math.Max(0, (long)Parameters.EmptyBlockIntervalMs - firstIdleMs));

    public IActorRef Ledger { get; }

    public IActorRef Verifiers { get; }

    public IActorRef StateSync { get; }

    /// <summary>Answers <see cref="ReadSyncProgress"/>, whichever the engine is.</summary>
    public IActorRef Sync { get; }

    /// <summary>Null unless the chain is mined.</summary>
    public MiningNode? Mining { get; }

    public ForeignValidators Foreign { get; }

    public SignerChannels Signers { get; }

    /// <summary>Null if the node has neither a link nor members, whose links it could use.</summary>
    public PoolGossip? Gossip { get; }

    /// <summary>Null unless the node exchanges proposals with other operators.</summary>
    public RecentEnvelopes? Recent { get; }

    public BlockCapacity Capacity { get; } = new();

    public PoolRoute Pool { get; } = new();

    public HeightSignal Heights { get; } = new();

    public KnownHeights Known { get; }

    public TransactionWaits Waits { get; } = new();

    public AcceptedTransactions Accepted { get; }

    /// <summary>Blocks are mined at random. A pause of twenty intervals has a chance of two in a billion.</summary>
    private TimeSpan LongestPause =>
        TimeSpan.FromMilliseconds(
            tip.Mined is { } mined ? 20L * mined.Rules.Parameters.IntervalMs : Parameters.EmptyBlockIntervalMs);

    private static IActorRef StartVerifiers(PartContext node, ChainSettings settings, string chainId, VerifiedSignatures verified)
    {
        var trustsMembers = !node.Cluster.IsAlone && node.Cluster.Tls is not null && !settings.VerifiesAllSignatures;
        Action<Hash256>? vouch = trustsMembers ? node.Own(new SignatureVouching(node.Peers, verified, node.Clock)).Vouch : null;
        var verifier = Props.Create(() => new SignatureVerifier(chainId, verified, vouch)).WithDispatcher(SignatureVerifier.Dispatcher);
        var router = new RoundRobinPool(Environment.ProcessorCount).WithSupervisorStrategy(new ObservedStrategy());
        return node.System.ActorOf(verifier.WithRouter(router), "verifiers");
    }

    /// <summary>The ledger executes blocks and answers reads.</summary>
    private static Probe LedgerProbe(IActorRef ledger) => new("ledger", "the ledger does not answer", async cancellation =>
    {
        await ledger.Read(read => read.Tip.Height, cancellation);
        return null;
    });

    private void EndWaits()
    {
        Heights.Close(ErrorReason.NotReady.Because());
        Waits.Close(ErrorReason.NotReady.Because());
    }

    private sealed class CommitBridge : ReceiveActor
    {
        public CommitBridge(ChainActors told) => Receive<BlockCommitted>(committed =>
        {
            told.tip = committed.Tip;
            told.upgrades.Update(committed.Tip);
            // The receipts first: a caller that the height wakes finds them told.
            told.Waits.OnCommitted(committed.Receipts);
            told.Heights.Advance(committed.Tip.Height, committed.Tip.NextSlot);
            told.Recent?.Remove(committed.Receipts);
        });

        protected override void PreStart() => Context.System.EventStream.Subscribe<BlockCommitted>(Self);
    }
}
