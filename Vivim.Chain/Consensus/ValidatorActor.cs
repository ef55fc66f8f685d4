using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Akka.Persistence;
using Vivim.Actors.Health;
using Vivim.Actors.Sharding;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Drops;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>What a validator needs of its node.</summary>
/// <param name="BlockMakers">The shard region of <see cref="BlockMaker"/>.</param>
/// <param name="Delivery">Takes <see cref="AddressedMessage"/>; what it delivers comes back as <see cref="DeliverMessage"/>.</param>
public sealed record ValidatorSettings(
    IActorRef Ledger, IActorRef BlockMakers, IActorRef Delivery, ISignerStore SignerStore, ConsensusTimeouts Timeouts, TimeProvider Clock)
{
    /// <summary>How many of the newest certificates a starting validator searches for a signature that its row lacks.</summary>
    public uint SignerCheckHeights { get; init; }

    /// <summary>Whether the node is far behind others. What fails meanwhile is no fault of this entity.</summary>
    public Func<bool> IsCatchingUp { get; init; } = () => false;
}

/// <summary>
/// The shell of a <see cref="ValidatorCore"/>. It feeds the core messages, timers and ledger notifications, and carries out the outputs in
/// order. After a failure it restarts and resumes from the signer row and the ledger.
/// </summary>
public sealed class ValidatorActor : JournaledActor, IWithTimers
{
    /// <summary>The dispatcher it runs on: the signer's database is written there.</summary>
    public const string Dispatcher = "vivim-dispatchers.consensus";

    private const int KeepDecided = 100;

    /// <summary>Ticks from one report to the next.</summary>
    private const int ReportTicks = 10;

    /// <summary>How long one that leaves waits for the end of its height.</summary>
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(20);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly SigningKey key;
    private readonly ValidatorSettings settings;
    private readonly ValidatorHealth health;
    private ValidatorCore core = null!;
    private ChainTip tip = null!;
    private int ticks;
    private int rowCheckedAtTick;
    private bool isLeaving;

    public ValidatorActor(SigningKey key, ValidatorSettings settings)
        : base(GetPersistenceId(key.PublicKey), "consensus")
    {
        this.key = key;
        this.settings = settings;
        health = new ValidatorHealth(key.PublicKey);
        Recover<HeightDecided>(_ => { });
        Recover<RecoveryCompleted>(_ => ReadRowAndTip());
        Command<TipRead>(Start);
        Command<LeaveNode>(_ => Context.Stop(Self));
        Command<ReadFailed>(failed => throw failed.Cause);
        CommandAny(_ => Stash.Stash());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override object EndMessage => new LeaveNode();

    /// <param name="ForgottenHeight">A height that the validator has signed although its row ends below it, or null.</param>
    private sealed record TipRead(SignerRow Row, ChainTip Tip, bool HasUncertifiedState, ulong? ForgottenHeight)
        : INoSerializationVerificationNeeded;

    /// <summary>The chain's tip could not be read: the validator begins anew.</summary>
    private sealed record ReadFailed(Exception Cause) : INoSerializationVerificationNeeded;

    private sealed record LeaveTooLong : INoSerializationVerificationNeeded;

    private sealed record NodeFailed(ulong Height, Exception Cause) : INoSerializationVerificationNeeded;

    /// <summary>Names the entity in the journal.</summary>
    public static string GetPersistenceId(PublicKey validator) => $"validator-{validator}";

    protected override void PreStart()
    {
        base.PreStart();
        DistributedPubSub.Get(Context.System).Mediator.Tell(new Subscribe(WorkAvailable.Topic, Self));
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe<BlockCommitted>(Self);
        base.PostStop();
    }

    protected override string Describe() => $"{Did.OfKey(key.PublicKey)}: {core.Describe()}";

    protected override EntityFault? FindFault() => health.FindFault(core.GetPosition());

    private void ReadRowAndTip()
    {
        if (TryUseStore(store => store.Require(key.PublicKey), "the signer row cannot be read") is not { } row) return;
        var (own, heights) = (key.PublicKey, settings.SignerCheckHeights);
        settings.Ledger.Read(l => new TipRead(row, l.RequireRules(), l.HasUncertifiedState, l.LastSignedBy(own, row.Height, heights)))
            .PipeTo(Self, failure: e => new ReadFailed(e));
    }

    /// <summary>Its keeper starts the validator again, so it resumes once other validators have moved the chain on far enough.</summary>
    private void Refuse(SignerRow row, ulong forgottenHeight)
    {
        var reason = $"the validator {Did.OfKey(key.PublicKey)} has signed block {forgottenHeight}, but its signer row ends at height "
            + $"{row.Height}: the row has gone back in time, or the key runs elsewhere too. It signs nothing before height "
            + $"{forgottenHeight + settings.SignerCheckHeights + 1}; see vivim.consensus.signer-check-heights. "
            + "If the chain needs it sooner, stop the node and run: init --recover-validator";
        log.Error("{0}", reason);
        StopBecause(new SignerRegressionException(reason));
    }

    private void Start(TipRead read)
    {
        if (read.ForgottenHeight is { } forgotten)
        {
            Refuse(read.Row, forgotten);
            return;
        }

        core = new ValidatorCore(read.Tip.ChainId, key, read.Row, Ed25519Scheme.Instance, settings.Timeouts);
        if (read.Tip.NextValidators.IndexOf(key.PublicKey) < 0)
            log.Warning(
                "{0} is no validator of height {1}: it takes no part until it is added or elected",
                Did.OfKey(key.PublicKey),
                read.Tip.Height + 2);
        if (read.Row.Height > read.Tip.Height + 2)
        {
            log.Warning(
                "{0} has signed at height {1}, and waits for the blocks after {2}. If no node has them: init --recover-validator",
                Did.OfKey(key.PublicKey),
                read.Row.Height,
                read.Tip.Height);
        }

        Become(Running);
        Timers.StartPeriodicTimer(nameof(ValidatorInput.Tick), new ValidatorInput.Tick(), ValidatorCore.TickInterval);
        OnTip(new ValidatorInput.TipReached(read.Tip, read.HasUncertifiedState, []));
        Stash.UnstashAll();
    }

    /// <summary>
    /// Calls the signer store. If the call fails, the validator stops, and its keeper restarts it from the row stored by then.
    /// </summary>
    /// <returns>The row, or null when it failed.</returns>
    private SignerRow? TryUseStore(Func<ISignerStore, SignerRow> use, string failure)
    {
        try
        {
            return use(settings.SignerStore);
        }
        catch (Exception e)
        {
            log.Error("{0}: the validator starts again, because the store has failed: {1}", failure, e.GetBaseException().Message);
            StopBecause(e);
            return null;
        }
    }

    private void Running()
    {
        Command<DeliverMessage>(delivered => Feed(new ValidatorInput.Received(delivered.From, delivered.Message)));
        Command<ReportSigners>(OnReportSigners);
        Command<BlockCommitted>(OnCommitted);
        Command<ValidatorInput.Tick>(OnTick);
        Command<ValidatorInput>(Feed);
        Command<WorkAvailable>(_ => Feed(new ValidatorInput.WorkArrived()));
        Command<NodeFailed>(OnNodeFailed);
        Command<LeaveNode>(OnLeave);
        Command<LeaveTooLong>(_ => Context.Stop(Self));
        Command<WakeValidator>(_ => { });
        Command<SubscribeAck>(_ => { });
    }

    /// <summary>Anybody may ask, so the store is read at most once a tick.</summary>
    private void OnReportSigners(ReportSigners asked)
    {
        var isCurrent = rowCheckedAtTick == ticks
            || TryUseStore(store => store.RequireCurrent(key.PublicKey, core.Row), "the signer row cannot be reported") is not null;
        rowCheckedAtTick = ticks;
        Sender.Tell(new SignersReported(isCurrent ? core.Report(asked.Query) : null));
    }

    private void OnLeave(LeaveNode leave)
    {
        isLeaving = true;
        if (core.IsBetweenHeights) Context.Stop(Self);
        else Timers.StartSingleTimer(nameof(LeaveTooLong), new LeaveTooLong(), LeaveLimit);
    }

    private void OnNodeFailed(NodeFailed failed)
    {
        // What was asked for too late for its height is not missed.
        if (failed.Height != core.Height) return;
        log.Error(failed.Cause, "height {0} cannot go on: the validator starts again", failed.Height);
        // By its keeper: a node that fails again at once would have it restart without a pause.
        StopBecause(failed.Cause);
    }

    private void OnCommitted(BlockCommitted committed)
    {
        if (committed.Tip.Height <= tip.Height) return;
        if (isLeaving)
        {
            Context.Stop(Self);
            return;
        }

        PersistAsync(new HeightDecided(committed.Tip.Height, committed.Tip.Certificate!.Round, committed.Tip.BlockId), _ =>
        {
            if (LastSequenceNr % KeepDecided == 0 && LastSequenceNr > KeepDecided) DeleteMessages(LastSequenceNr - KeepDecided);
        });
        OnTip(new ValidatorInput.TipReached(committed.Tip, committed.HasUncertifiedState, committed.Evidence));
    }

    private void OnTip(ValidatorInput.TipReached reached)
    {
        tip = reached.Tip;
        health.Commit(tip, core.Row);
        Feed(reached);
    }

    private void OnTick(ValidatorInput.Tick tick)
    {
        Feed(tick);
        health.Tick(settings.IsCatchingUp());
        if (++ticks % ReportTicks == 0) Context.System.EventStream.Publish(new ValidatorReport(key.PublicKey, core.Describe(), core.Round));
    }

    private void Feed(ValidatorInput input)
    {
        foreach (var output in core.Apply(input, settings.Clock.GetUtcNow().ToUnixTimeMilliseconds()))
        {
            if (output is not ValidatorOutput.Record { Row: var row }) Do(output);
            else if (TryUseStore(
                store => store.Record(key.PublicKey, row),
                $"the signer row of height {row.Height} cannot be recorded, so nothing of it is sent") is null)
                return;
        }
    }

    private void Do(ValidatorOutput output)
    {
        switch (output)
        {
            case ValidatorOutput.Broadcast { Message: var message }:
                settings.Delivery.Tell(new AddressedMessage(key.PublicKey, Others(), message));
                break;
            case ValidatorOutput.Send { To: var to, Message: var message }:
                settings.Delivery.Tell(new AddressedMessage(key.PublicKey, [to], message));
                break;
            // A timer would wait for the scheduler's next tick.
            case ValidatorOutput.Schedule { Timer: var timer, After.Ticks: 0 }:
                Timers.Cancel(timer);
                Self.Tell(new ValidatorInput.Elapsed(timer));
                break;
            case ValidatorOutput.Schedule { Timer: var timer, After: var after }:
                Timers.StartSingleTimer(timer, new ValidatorInput.Elapsed(timer), after);
                break;
            case ValidatorOutput.Build build:
                AskNode(build.Height, Build(build));
                break;
            case ValidatorOutput.Judge { Block: var block }:
                AskNode(block.Header.Height, Judge(block));
                break;
            case ValidatorOutput.Recover { Height: var height }:
                AskNode(height, Find(height));
                break;
            case ValidatorOutput.Commit { Block: var block, Certificate: var certificate }:
                settings.Ledger.Tell(new CommitBlock(block, certificate));
                break;
            case ValidatorOutput.Drop drop:
                log.LogDrop(drop.From, drop.Message, drop.Reason);
                if (drop.Reason is DropReason.BadSignature or DropReason.Malformed or DropReason.WrongBlock)
                    settings.Delivery.Tell(new ValidatorCheated(drop.From, $"sent a consensus message that is refused as {drop.Reason}"));
                break;
            case ValidatorOutput.Accuse { Evidence: { First: var vote } evidence }:
                Context.System.EventStream.Publish(new EvidenceFound(evidence));
                log.Error(
                    "{Event}: the validator {Validator} contradicts itself at height {Height}, round {Round}",
                    LogEvents.DoubleSigning, Did.OfKey(vote.Validator), vote.Height, vote.Round);
                break;
            case ValidatorOutput.Fault { Reason: var reason }:
                Context.System.EventStream.Publish(new NodeFault(reason));
                break;
        }
    }

    private List<PublicKey> Others()
    {
        var others = new List<PublicKey>(tip.Validators.Count);
        for (var i = 0; i < tip.Validators.Count; i++)
        {
            if (tip.Validators[i].Key != key.PublicKey) others.Add(tip.Validators[i].Key);
        }

        return others;
    }

    private void AskNode(ulong height, Task<ValidatorInput> answer) => answer.PipeTo(Self, failure: e => new NodeFailed(height, e));

    private async Task<ValidatorInput> Build(ValidatorOutput.Build build)
    {
        var request = new BuildBlock(key.PublicKey, build.Height, build.Round, build.TimeMs, build.Evidence)
        {
            ParentCertificate = build.ParentCertificate,
        };
        var built = await settings.BlockMakers.Ask<BlockBuilt>(request, AskTimeout);
        return new ValidatorInput.Built(build.Round, built.Block);
    }

    /// <summary>A valid block is stored before it may be voted for: were it lost everywhere, nobody could go on from the votes.</summary>
    private async Task<ValidatorInput> Judge(Block block)
    {
        var problem = await settings.Ledger.Judge(block);
        if (problem is null) await settings.BlockMakers.Ask<BlockKept>(new KeepBlock(key.PublicKey, block), AskTimeout);
        return new ValidatorInput.Judged(block.Header.Height, block.Id, problem);
    }

    private async Task<ValidatorInput> Find(ulong height) =>
        new ValidatorInput.Recovered(
            height, (await settings.BlockMakers.Ask<BlocksFound>(new FindBlocks(key.PublicKey, height), AskTimeout)).Blocks);
}
