using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Vivim.Actors.Sharding;
using Vivim.Actors.Telemetry;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.BlockMakers;

/// <summary>What a block maker needs of its node.</summary>
/// <param name="Pool">The shard region of <see cref="PoolPartition"/>.</param>
/// <param name="ReapDeadline">Partitions that have not answered by then are left out of the block.</param>
public sealed record BlockMakerSettings(IActorRef Ledger, IActorRef Pool, TimeSpan ReapDeadline)
{
    /// <summary>The most that <see cref="ReapDeadline"/> grows to while partitions answer late.</summary>
    public TimeSpan LongestReapDeadline { get; init; }

    /// <summary>The time for decoding the candidates, and again for choosing among them. The rest waits for a later block.</summary>
    public TimeSpan StepDeadline { get; init; } = TimeSpan.MaxValue;

    /// <summary>Bounds a block by what the node commits within an interval.</summary>
    public BlockCapacity Capacity { get; init; } = new();

    /// <summary>Measures <see cref="StepDeadline"/> and the partitions' answers.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>How long the validators wait for the proposal of a round. A block that takes longer is late.</summary>
    public Func<uint, TimeSpan> ProposeTimeout { get; init; } = _ => TimeSpan.MaxValue;

    /// <summary>Whether the node is far behind others. What fails meanwhile is no fault of this entity.</summary>
    public Func<bool> IsCatchingUp { get; init; } = () => false;
}

/// <summary>
/// Builds a validator's proposals: it reaps all partitions and lets the ledger select the transactions. It stores each block before handing
/// it out, so that a restarted proposer proposes the same block again. It also stores other proposers' blocks that this validator votes
/// for. It keeps all blocks of the newest height and no others.
/// </summary>
public sealed class BlockMaker : JournaledActor
{
    /// <summary>A block gets this many candidates however slow the node is.</summary>
    internal const int MinCandidates = 512;

    /// <summary>An answer that is too late for its block is still timed, for this long.</summary>
    private static readonly TimeSpan LateAnswerLimit = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly BlockMakerSettings settings;
    private readonly PublicKey validator;
    private readonly Dictionary<Hash256, Block> blocks = [];
    private readonly ProposedTransactions proposed;
    private readonly ReapTimeout reapTimeout;
    private readonly BlockMakerHealth health = new();
    private readonly long startedAt;
    private ulong height;
    private bool hearsOfCommits;

    // Whoever waits for the write under way: others wait in the stash meanwhile.
    private IActorRef asker = ActorRefs.Nobody;

    public BlockMaker(PublicKey validator, BlockMakerSettings settings)
        : base(GetPersistenceId(validator), "consensus")
    {
        this.validator = validator;
        this.settings = settings;
        proposed = new ProposedTransactions(log);
        reapTimeout = new ReapTimeout(settings.ReapDeadline, settings.LongestReapDeadline);
        startedAt = settings.Clock.GetTimestamp();
        Recover<BlockStored>(e => Remember(e.Block));
        Command<BuildBlock>(Build);
        Command<Assembled>(OnAssembled);
        Command<AssemblyFailed>(OnAssemblyFailed);
        Command<KeepBlock>(keep => Store(keep.Block, Sender, new BlockKept(keep.Block.Id)));
        Command<ForgetBlocks>(_ => Forget());
        Command<BlockCommitted>(proposed.Commit);
        Command<FindBlocks>(find => Sender.Tell(new BlocksFound(find.Height == height ? [.. blocks.Values] : [])));
    }

    private TimeSpan Now => settings.Clock.GetElapsedTime(startedAt);

    /// <summary>Names the entity in the journal.</summary>
    public static string GetPersistenceId(PublicKey validator) => $"block-maker-{validator}";

    protected override EntityFault? FindFault() => health.FindFault(Now);

    protected override string Describe()
    {
        if (height == 0) return "no block made or kept yet";
        var own = blocks.Values.Where(block => block.Header.Proposer == validator).MaxBy(block => block.Header.Round);
        return own is null
            ? $"kept {blocks.Count} blocks of others for height {height}"
            : $"proposed height {height}, round {own.Header.Round}, with {own.Transactions.Count} transactions";
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        base.PostStop();
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        // Who asked would wait for its whole timeout otherwise, and its height with it.
        asker.Tell(new Status.Failure(cause));
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        asker.Tell(new Status.Failure(cause));
        base.OnPersistRejected(cause, @event, sequenceNr);
    }

    private sealed record Order(BuildBlock Request, IActorRef ReplyTo, TimeSpan ReceivedAt);

    /// <param name="IsAlone">Whether the chain has one validator, which has no round to lose.</param>
    private sealed record Assembled(
        Order Order, Block Block, IReadOnlyList<TracedTransaction> Traced, DateTimeOffset Begun, bool IsAlone)
        : INoSerializationVerificationNeeded;

    private sealed record AssemblyFailed(Order Order, Exception Cause) : INoSerializationVerificationNeeded;

    private void Forget()
    {
        var replyTo = Sender;
        DeleteMessages(LastSequenceNr);
        BecomeStacked(() =>
        {
            Command<DeleteMessagesFailure>(failure => Finish(new Status.Failure(failure.Cause)));
            Command<DeleteMessagesSuccess>(_ =>
            {
                blocks.Clear();
                height = 0;
                Finish(new BlocksFound([]));
            });
        });

        void Finish(object answer)
        {
            replyTo.Tell(answer);
            UnbecomeStacked();
        }
    }

    private void Build(BuildBlock request)
    {
        if (OwnBlock(request.Height, request.Round) is { } made)
        {
            Sender.Tell(new BlockBuilt(made));
            return;
        }

        var order = new Order(request, Sender, Now);
        Assemble(order).PipeTo(Self, failure: e => new AssemblyFailed(order, e));
    }

    private async Task<Assembled> Assemble(Order order)
    {
        var request = order.Request;
        var begun = TransactionTrace.Begin();
        var tip = await settings.Ledger.Read(ledger => ledger.Tip);
        var parameters = tip.System.Parameters;
        var isAlone = tip.Validators.Count == 1;
        var deadline = isAlone ? TimeSpan.MaxValue : settings.StepDeadline;
        var timeout = reapTimeout.Next();
        var maxTransactions = settings.Capacity.GetTransactions(parameters);
        var reapBegun = settings.Clock.GetTimestamp();
        var reaped = await PoolReaper.Collect(
            maxTransactions,
            parameters.MaxBlockBytes,
            reap => Reap(reap, reap.Shares == PoolPartitions.Count ? timeout : timeout - settings.Clock.GetElapsedTime(reapBegun)));
        var candidates = new List<Transaction>();
        foreach (var envelope in InTime(PoolReaper.Interleave(reaped), deadline))
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _)) candidates.Add(transaction);
        }

        var byFee = FeeOrder.Sort(candidates, maxTransactions, parameters.MaxBlockBytes).Take(maxTransactions);
        var block = await settings.Ledger.Read(ledger => ledger.Tip.Height + 1 == request.Height
            ? ledger.Assemble(
                InTime(byFee, deadline), request.Evidence, request.Round, request.TimeMs, validator, request.ParentCertificate)
            : throw new OtherHeightException(request.Height, ledger.Tip.Height + 1));
        return new Assembled(order, block, TracedIn(block, reaped), begun, isAlone);
    }

    /// <summary>
    /// Ends the candidates at the deadline, so that a busy node proposes a smaller block in time.
    /// A late block would lose its round, and every validator would have worked on it for nothing.
    /// </summary>
    private IEnumerable<T> InTime<T>(IEnumerable<T> candidates, TimeSpan deadline)
    {
        var begun = settings.Clock.GetTimestamp();
        return candidates.TakeWhile((_, index) => index < MinCandidates || settings.Clock.GetElapsedTime(begun) < deadline);
    }

    private static List<TracedTransaction> TracedIn(Block block, Reaped[] reaped)
    {
        var traced = reaped.SelectMany(r => r.Traced).ToList();
        if (traced.Count == 0) return traced;
        var included = block.Transactions.Select(envelope => envelope.IdOn(block.Header.ChainId)).ToHashSet();
        return traced.FindAll(one => included.Contains(one.TransactionId));
    }

    private async Task<Reaped> Reap(Reap reap, TimeSpan timeout)
    {
        // A second request gets only what the first has left of the time.
        if (timeout <= TimeSpan.Zero) return new Reaped([]);
        try
        {
            return await AskTimed(reap, timeout + LateAnswerLimit).WaitAsync(timeout);
        }
        catch (TimeoutException)
        {
            log.Info(
                "pool partition {0} did not answer within {1} ms: its transactions wait for the next block",
                reap.Partition,
                Math.Round(timeout.TotalMilliseconds));
            return new Reaped([]);
        }
    }

    private async Task<Reaped> AskTimed(Reap reap, TimeSpan limit)
    {
        var begun = settings.Clock.GetTimestamp();
        try
        {
            var reaped = await settings.Pool.Ask<Reaped>(reap, limit);
            reapTimeout.Observe(settings.Clock.GetElapsedTime(begun));
            return reaped;
        }
        catch (AskTimeoutException)
        {
            return new Reaped([]);
        }
    }

    private void OnAssembled(Assembled assembled)
    {
        // Asked twice while the first was being made: there is one block for a round.
        var header = assembled.Block.Header;
        var block = OwnBlock(header.Height, header.Round) ?? assembled.Block;
        Store(block, assembled.Order.ReplyTo, new BlockBuilt(block), () =>
        {
            NoteRound(assembled.Order, assembled.IsAlone, failure: null);
            Trace(assembled);
        });
    }

    private void OnAssemblyFailed(AssemblyFailed failed)
    {
        failed.Order.ReplyTo.Tell(new Status.Failure(failed.Cause));
        var cause = failed.Cause.GetBaseException();
        NoteRound(failed.Order, isAlone: false, cause is OtherHeightException ? null : cause.Message);
    }

    private void NoteRound(Order order, bool isAlone, string? failure)
    {
        var limit = isAlone ? TimeSpan.MaxValue : settings.ProposeTimeout(order.Request.Round);
        if (settings.IsCatchingUp()) health.Reset();
        else health.Note(Now, Now - order.ReceivedAt, limit, failure);
    }

    private void Trace(Assembled assembled)
    {
        if (assembled.Traced.Count == 0) return;
        // Subscribe at the first traced transaction: a block maker that traces none does not need commit notifications.
        if (!hearsOfCommits) Context.System.EventStream.Subscribe<BlockCommitted>(Self);
        hearsOfCommits = true;
        proposed.Include(assembled.Block, assembled.Traced, assembled.Begun);
    }

    private void Store(Block block, IActorRef replyTo, object answer, Action? then = null)
    {
        if (block.Header.Height < height)
        {
            replyTo.Tell(new Status.Failure(
                new InvalidOperationException($"a block of height {block.Header.Height} came, but one of {height} is stored")));
            return;
        }

        if (block.Header.Height == height && blocks.ContainsKey(block.Id))
        {
            replyTo.Tell(answer);
            return;
        }

        asker = replyTo;
        Persist(new BlockStored(block), stored =>
        {
            Remember(stored.Block);
            replyTo.Tell(answer);
            then?.Invoke();
            if (blocks.Count == 1 && LastSequenceNr > 1) DeleteMessages(LastSequenceNr - 1);
        });
    }

    private Block? OwnBlock(ulong wanted, uint round) =>
        wanted != height ? null : blocks.Values.FirstOrDefault(block => block.Header.Round == round && block.Header.Proposer == validator);

    private void Remember(Block block)
    {
        if (block.Header.Height > height) blocks.Clear();
        height = block.Header.Height;
        blocks[block.Id] = block;
    }
}
