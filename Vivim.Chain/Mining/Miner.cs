using Akka.Actor;
using Akka.Event;
using Vivim.Chain.Branches;
using Vivim.Chain.Pool;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Mining;

/// <summary>What a miner needs of its node.</summary>
/// <param name="Branches">The <see cref="BranchActor"/>, which gets the blocks.</param>
/// <param name="Limits">The parameters of the genesis.</param>
/// <param name="Duty">The share of one core, above 0.</param>
internal sealed record MinerSettings(
    HeadSignal Heads, IActorRef Branches, PoolRoute Pool, ChainParameters Limits, PublicKey RewardKey, double Duty)
{
    public required TimeSpan ReapDeadline { get; init; }

    public required MiningInstruments Instruments { get; init; }

    public required TimeProvider Clock { get; init; }
}

/// <summary>
/// Looks for the next block in short slices, so that it follows a new head at once and keeps to its share of a core.
/// It holds nothing that matters: after a restart it only asks the pool again.
/// </summary>
internal sealed class Miner : ReceiveActor, IWithTimers
{
    /// <summary>The dispatcher that gives the miner its own thread.</summary>
    public const string Dispatcher = "vivim-dispatchers.miner";

    private const int HashesPerCheck = 256;

    /// <summary>A full pool is slow to ask, so the miner rests this many times as long before it asks again.</summary>
    private const int RestPerCollection = 5;

    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The miner makes up for a pause of this length, such as the execution of a block.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(500);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly MinerSettings settings;
    private readonly TimeProvider clock;
    private HeadMoved? awaitedMove;
    private BlockTemplate? template;
    private long askedAt;
    private TimeSpan refreshAfter;
    private bool isCollecting;
    private TimeSpan credit;
    private long creditedAt;
    private Hash256? solvedParent;
    private long solvedAt;

    public Miner(MinerSettings settings)
    {
        this.settings = settings;
        clock = settings.Clock;
        creditedAt = clock.GetTimestamp();
        Receive<Step>(_ => OnStep());
        Receive<BlockTemplate>(OnCollected);
        Receive<HeadMoved>(OnHeadMoved);
        Receive<Status.Failure>(failure => throw new InvalidOperationException("the pool cannot be asked", failure.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartSingleTimer(nameof(Step), new Step(), StepInterval);
        WatchHead();
    }

    private void WatchHead()
    {
        var moved = new HeadMoved();
        awaitedMove = moved;
        settings.Heads.WaitForMove(settings.Heads.Current, CancellationToken.None).PipeTo(Self, success: () => moved);
    }

    private void OnHeadMoved(HeadMoved moved)
    {
        // A former incarnation may have asked for it.
        if (!ReferenceEquals(moved, awaitedMove)) return;
        WatchHead();
        Wake();
    }

    /// <summary>Ends a rest early. A miner with a whole core cannot make up for the wait after each block.</summary>
    private void Wake()
    {
        if (!Timers.IsTimerActive(nameof(Step))) return;
        Timers.Cancel(nameof(Step));
        OnStep();
    }

    private void OnCollected(BlockTemplate collected)
    {
        template = collected;
        refreshAfter = RefreshInterval + (clock.GetElapsedTime(askedAt) * RestPerCollection);
        isCollecting = false;
        Wake();
    }

    private void OnStep()
    {
        var now = clock.GetTimestamp();
        var earned = clock.GetElapsedTime(creditedAt, now) * settings.Duty;
        credit = Min(credit + earned, MaxPause * settings.Duty);
        creditedAt = now;

        var hasMined = TryMine(settings.Heads.Current);
        if (hasMined && credit > TimeSpan.Zero) Self.Tell(new Step());
        else Timers.StartSingleTimer(nameof(Step), new Step(), StepInterval);
    }

    /// <returns>Whether it has used a slice.</returns>
    private bool TryMine(BranchView view)
    {
        if (view.Pause is not null || view.Mined.FindRoots(view.Head.Height + 1) is not { } roots) return false;

        // Until its last block is stored, the miner could only compete with itself.
        if (solvedParent == view.Head.BlockId && clock.GetElapsedTime(solvedAt) < StoreTimeout) return false;
        var current = template?.Parent == view.Head.BlockId ? template : null;
        if (!isCollecting && (current is null || clock.GetElapsedTime(askedAt) >= refreshAfter))
        {
            isCollecting = true;
            askedAt = clock.GetTimestamp();
            BlockTemplate.Collect(settings.Pool.Region, view, settings.Limits, settings.ReapDeadline).PipeTo(Self);
        }

        if (current is null || credit <= TimeSpan.Zero) return false;
        var timeMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var header = view.Mined.Rules.CreateHeader(view.Head, roots, current.TransactionRoot, settings.RewardKey, timeMs);
        // The nodes of a cluster may have the same header, and must not try the same nonces.
        if (Search(header with { Nonce = (ulong)Random.Shared.NextInt64() }) is { } solved)
        {
            Submit(new Block(solved, current.Transactions, [], null));
        }

        return true;
    }

    private BlockHeader? Search(BlockHeader header)
    {
        var search = new NonceSearch(header);
        var slice = Min(credit, MaxSlice);
        var begun = clock.GetTimestamp();
        BlockHeader? solved = null;
        while (solved is null && clock.GetElapsedTime(begun) < slice) solved = search.Try(HashesPerCheck);
        credit -= clock.GetElapsedTime(begun);
        settings.Instruments.Hashes.Add(search.Hashes);
        return solved;
    }

    private void Submit(Block block)
    {
        template = null;
        solvedParent = block.Header.Parent;
        solvedAt = clock.GetTimestamp();
        settings.Instruments.Blocks.Add(1);
        log.Debug("mined block {Height} with {Transactions} transactions", block.Header.Height, block.Transactions.Count);
        settings.Branches.Tell(new BlockMined(block));
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private sealed record HeadMoved : INoSerializationVerificationNeeded;

    private sealed record Step : INoSerializationVerificationNeeded;
}
