using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>
/// One validator, height after height: runs a <see cref="TendermintCore"/> per height, checks what others send, signs what the core wants
/// said, and asks its node for blocks, judgements and commits. A deterministic core: the clock's time comes with every input. The same code
/// runs in the node and in the simulator (docs/spec/consensus.md).
/// </summary>
public sealed partial class ValidatorCore
{
    /// <summary>How often <see cref="ValidatorInput.Tick"/> is to be fed.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The chain's time may be ahead of a right clock by less than this, as right clocks differ.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(2);

    private readonly string chainId;
    private readonly ISignatureScheme scheme;
    private readonly ConsensusTimeouts timeouts;
    private readonly Signer signer;
    private readonly EvidencePool evidence = new();
    private readonly EarlyMessages early = new();
    private readonly Queue<ConsensusInput> inputs = new();
    private List<ValidatorOutput> outputs = [];
    private long now;
    private ChainTip? tip;

    // Null while this validator takes no part in the height under way.
    private TendermintCore? engine;
    private PastVotes? past;
    private bool isRecovering;

    /// <param name="row">The signer's row as stored.</param>
    public ValidatorCore(string chainId, IConsensusKey key, SignerRow row, ISignatureScheme scheme, ConsensusTimeouts timeouts)
    {
        this.chainId = chainId;
        this.scheme = scheme;
        this.timeouts = timeouts;
        signer = new Signer(chainId, key, row);
    }

    /// <summary>The height under way; 0 before the tip is known.</summary>
    public ulong Height => tip is null ? 0 : Tip.Height + 1;

    public uint Round => engine?.Round ?? 0;

    public Step Step => engine?.Step ?? Step.Propose;

    /// <summary>The signer's row after the last signature.</summary>
    public SignerRow Row => signer.Row;

    /// <summary>Votes, proposals, blocks and evidence in memory.</summary>
    public int HeldItems =>
        (engine?.HeldItems ?? 0) + (past?.Votes.Count ?? 0) + blocks.Count + waiting.Count + early.Count + evidence.Count;

    /// <summary>Takes one input.</summary>
    /// <param name="clock">This node's clock, in milliseconds since 1970 (UTC).</param>
    /// <returns>What must be done, in order.</returns>
    public IReadOnlyList<ValidatorOutput> Apply(ValidatorInput input, long clock)
    {
        now = clock;
        outputs = [];
        switch (input)
        {
            case ValidatorInput.TipReached reached:
                OnTip(reached);
                break;
            case ValidatorInput.Recovered recovered:
                OnRecovered(recovered);
                break;
            case ValidatorInput.Received received:
                heardAtTick[received.From] = ticks;
                OnReceived(received.From, received.Message);
                break;
            case ValidatorInput.Elapsed elapsed when elapsed.Timer.Height == Height && TakesPart:
                OnElapsed(elapsed.Timer);
                break;
            case ValidatorInput.Built built when built.Block.Header.Height == Height && TakesPart:
                ExtendTimeoutIfLate(built.Round);
                Keep(built.Block);
                Feed(new ConsensusInput.ValueBuilt(built.Round, built.Block.Id));
                break;
            case ValidatorInput.Judged judged when judged.Height == Height:
                OnJudged(judged);
                break;
            case ValidatorInput.WorkArrived:
                OnWork();
                break;
            case ValidatorInput.Tick:
                OnTick();
                break;
        }

        return outputs;
    }

    /// <summary>Where the height is, in words: for a watchdog's last report.</summary>
    public string Describe()
    {
        if (tip is null) return "the tip is not known yet";
        if (engine is null)
            return $"height {Height}: this validator takes no part"
                + (IsRowAhead ? $", it has signed at height {signer.Row.Height} and waits for the blocks in between" : "");
        var count = Tip.Validators.Count;
        var ahead = Tip.AheadOf(now);
        return $"height {Height}, round {Round}, step {Step}: "
            + $"{Held(VoteType.Prevote)} prevotes and {Held(VoteType.Precommit)} precommits of {count} validators, "
            + (Engine.ProposalOf(Round) is null ? "no proposal" : "a proposal")
            + (ahead > ClockTolerance ? $"; the chain's time is {ahead.TotalSeconds:N0} s ahead of this clock" : "");

        int Held(VoteType type) => Engine.Votes.Missing(type, Round, default).Count();
    }

    /// <summary>Nothing of the next height has begun.</summary>
    public bool IsBetweenHeights => engine is null || (!Engine.HasStarted && !isRecovering);

    private ChainTip Tip => Invariant.Present(tip, "a validator acts only when it knows the tip");

    private TendermintCore Engine => Invariant.Present(engine, "a validator acts only in a height in which it takes part");

    private bool IsRowAhead => signer.Row.Height > Height || (signer.Row.Height == Height && signer.Row.IsClosed);

    private bool TakesPart => engine is not null && !isRecovering;

    private void OnTip(ValidatorInput.TipReached reached)
    {
        if (tip is not null && reached.Tip.Height <= Tip.Height) return;
        AccuseByCertificate(reached.Tip);
        PrecommitLate(reached.Tip);
        past = engine is not null && Engine.Height == reached.Tip.Height
            ? new PastVotes(Engine.Height, Engine.Round, Tip.Validators, Engine.Votes)
            : null;
        CountEmptyBlocks(reached.Tip);
        tip = reached.Tip;
        evidence.OnTip(tip, reached.Evidence);
        BeginHeight(reached.HasUncertifiedState);
    }

    private void BeginHeight(bool hasUncertifiedState)
    {
        engine = null;
        isRecovering = false;
        ClearBlocks();
        ticksAtHeight = 0;
        inputs.Clear();
        if (Tip.Validators.IndexOf(signer.PublicKey) < 0) return;
        if (IsRowAhead)
        {
            // Others have the blocks in between; alone, nobody has.
            if (Tip.Validators.Count == 1 && signer.Row.Height > Height)
                outputs.Add(
                    new ValidatorOutput.Fault(
                        $"this validator has signed at height {signer.Row.Height}, but the chain database ends at {Tip.Height}: "
                        + "blocks were lost; restore the chain database, it must not be older than the signer's; "
                        + "or go on without them: init --recover-validator"));
            return;
        }

        engine = new TendermintCore(Height, Tip.Validators, signer.PublicKey, Tip.Proposers.Proposer);
        ResetWork(hasUncertifiedState);
        if (hasUncertifiedState) idleWakes.Clear();
        if (signer.Row.Height == Height)
        {
            isRecovering = true;
            outputs.Add(new ValidatorOutput.Recover(Height));
            return;
        }

        ScheduleBlock();
        foreach (var (from, message) in early.Remove(Height)) OnReceived(from, message);
    }

    /// <summary>The signer's row says that this height was under way: goes on from there, with the stored blocks and messages.</summary>
    private void OnRecovered(ValidatorInput.Recovered recovered)
    {
        if (!isRecovering || recovered.Height != Height) return;
        isRecovering = false;
        foreach (var block in recovered.Blocks.Where(block => block.Header.Height == Height)) Keep(block);
        var row = signer.Row;
        if (Tip.Validators.Count == 1 && row.Proposals.Any(proposal => BlockOf(proposal.BlockId) is null))
        {
            engine = null;
            outputs.Add(
                new ValidatorOutput.Fault(
                    $"a block that this validator has proposed at height {Height} is not in its journal: "
                    + "put the journal back, it must not be older than the signer's row; "
                    + "or go on without it: init --recover-validator"));
            return;
        }

        inputs.Enqueue(new ConsensusInput.Resume(row.Round, row.Step, row.Standing.Locked, row.Standing.Valid));
        foreach (var proposal in row.Proposals) Await(proposal);
        foreach (var vote in row.Standing.Grounds.Concat(row.Votes)) inputs.Enqueue(new ConsensusInput.VoteReceived(vote));
        Drain();
    }

    private void OnElapsed(ConsensusTimer timer)
    {
        switch (timer)
        {
            case ConsensusTimer.BlockDue when !Engine.HasStarted:
                Feed(new ConsensusInput.Start());
                break;
            case ConsensusTimer.StepTimeout timeout when WaitsForJudgement(timeout):
                judgementTicks++;
                outputs.Add(new ValidatorOutput.Schedule(timeout, TickInterval));
                break;
            case ConsensusTimer.StepTimeout timeout:
                Feed(new ConsensusInput.TimeoutElapsed(timeout.Round, timeout.Step));
                break;
        }
    }

    private void Feed(ConsensusInput input)
    {
        inputs.Enqueue(input);
        Drain();
    }

    private void Drain()
    {
        while (inputs.TryDequeue(out var input))
        {
            foreach (var output in Engine.Apply(input)) Do(output);
        }
    }

    private void Do(ConsensusOutput output)
    {
        switch (output)
        {
            case ConsensusOutput.GetValue get:
                outputs.Add(new ValidatorOutput.Build(Height, get.Round, now, evidence.All)
                {
                    ParentCertificate = FindFullerCertificate(),
                });
                break;
            case ConsensusOutput.SendProposal send:
                Propose(send);
                break;
            case ConsensusOutput.SendVote send:
                var vote = signer.SignVote(send.Type, Height, send.Round, send.Value, Engine.Standing);
                Say(new ConsensusMessage.Voted(vote));
                inputs.Enqueue(new ConsensusInput.VoteReceived(vote));
                break;
            case ConsensusOutput.ScheduleTimeout timeout:
                outputs.Add(new ValidatorOutput.Schedule(
                    new ConsensusTimer.StepTimeout(Height, timeout.Round, timeout.Step), GetTimeout(timeout.Step, timeout.Round)));
                break;
            case ConsensusOutput.Decided { Certificate: var certificate }:
                // Where the block was given up for others, it comes by synchronisation.
                if (BlockOf(certificate.BlockId) is { } block) outputs.Add(new ValidatorOutput.Commit(block, certificate));
                break;
            case ConsensusOutput.Misbehaviour misbehaviour:
                Accuse(misbehaviour.Evidence);
                break;
        }
    }

    /// <summary>Persist, then act: the row that records a message comes before the message.</summary>
    private void Say(ConsensusMessage message)
    {
        outputs.Add(new ValidatorOutput.Record(signer.Row));
        outputs.Add(new ValidatorOutput.Broadcast(message));
    }
}
