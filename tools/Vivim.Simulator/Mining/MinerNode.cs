using Vivim.Chain.Branches;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Mining;

/// <summary>A correct node of a mined chain, with its operator. It can crash between any two outputs of its core.</summary>
internal sealed class MinerNode
{
    private const int StepMs = 100;
    private const int MaxClockErrorMs = 1_500;

    /// <summary>After this long without the adopted branch, the operator lets the node go on without it.</summary>
    private const int AdoptionTimeoutMs = 30_000;

    private readonly MiningWorld world;
    private readonly int index;
    private readonly SeededRandom random;
    private readonly PublicKey key;
    private readonly int clockErrorMs;
    private readonly double hashesPerStep;

    /// <param name="hashRate">Hashes per second.</param>
    public MinerNode(MiningWorld world, int index, double hashRate)
    {
        this.world = world;
        this.index = index;
        random = world.Stream(100 + (ulong)index);
        key = MiningWorld.CreateKey(index);
        clockErrorMs = random.Between(-MaxClockErrorMs, MaxClockErrorMs);
        hashesPerStep = hashRate * StepMs / 1_000;
        world.Connect(index, (from, message) => Feed(new BranchInput.Received(from, message)));
        Start();
    }

    public MinerDisk Disk { get; } = new();

    /// <summary>Null while the node is down.</summary>
    public MinerProcess? Process { get; private set; }

    public bool IsMining { get; set; } = true;

    /// <summary>The chance of a crash before each output that writes or changes the chain.</summary>
    public int CrashPermille { get; set; }

    public int MostHeld { get; private set; }

    private long ClockMs => MiningWorld.GenesisTime + world.Agenda.Now + clockErrorMs;

    public bool Submit(Transaction transaction) => Process?.Submit(transaction) == true;

    private void Start()
    {
        Disk.SetAsideIfChosen();
        var process = new MinerProcess(world, Disk, Hash256.Of(BitConverter.GetBytes(random.Next())));
        Process = process;
        world.Trace.Add(world.Agenda.Now, index, "starts at", process.Ledger.Tip.Height);
        var stored = Disk.Branches.Where(block => block.Header.Height > process.Ledger.Tip.Height);
        Feed(new BranchInput.Loaded([.. stored.OrderBy(block => block.Header.Height)]));
        Repeat(process, StepMs, TryMine);
        Repeat(process, (int)BranchCore.TickInterval.TotalMilliseconds, _ => Feed(new BranchInput.Tick()));
        Repeat(process, 2_000, Operate);
        if (Disk.Choices.Stage != ConflictStage.Rebuilding) return;
        After(process, AdoptionTimeoutMs, () => Choose(Disk.Choices.Stage == ConflictStage.Rebuilding ? Disk.Choices.Keep() : null));
    }

    private void Stop(string why)
    {
        Process = null;
        world.Outcomes.Add(why);
        world.Trace.Add(world.Agenda.Now, index, why);
        world.Agenda.After(random.Between(200, 4_000), Start);
    }

    private void After(MinerProcess process, int delayMs, Action act) => world.Agenda.After(delayMs, () =>
    {
        if (Process == process) act();
    });

    private void Repeat(MinerProcess process, int intervalMs, Action<MinerProcess> act) => After(process, intervalMs, () =>
    {
        Repeat(process, intervalMs, act);
        act(process);
    });

    private void TryMine(MinerProcess process)
    {
        var view = process.Core.View;
        if (!IsMining || view.Pause is not null || view.Mined.FindRoots(view.Head.Height + 1) is not { } roots) return;
        var work = (double)WorkTarget.GetWork(world.Rules.GetTarget(view.Head));
        if (!random.Chance((int)(1_000 * hashesPerStep / work))) return;
        var transactions = process.Reap(view, limit: random.Between(1, 8));
        var header = world.Rules.CreateHeader(view.Head, roots, Block.TransactionRootOf(transactions), key, ClockMs);
        var block = world.Solve(new Block(header, transactions, [], null));
        world.Trace.Add(world.Agenda.Now, index, $"mines {header.Height}", block.Id);
        Feed(new BranchInput.Mined(block));
    }

    /// <summary>The operator always adopts the heavier branch, and the node then returns what it has given up.</summary>
    private void Operate(MinerProcess process)
    {
        if (Disk.Choices.IsStopped) Choose(Disk.Choices.Adopt());
        else if (Disk.Choices.Stage != ConflictStage.Rebuilding) Disk.Abandoned.ForEach(transaction => process.Submit(transaction));
    }

    private void Choose(BranchChoices? choices)
    {
        if (choices is not null) Feed(new BranchInput.Chosen(choices));
        if (Process is not null && Disk.Choices.Stage == ConflictStage.Adopting) Stop("adoptions");
    }

    private void Feed(BranchInput input)
    {
        if (Process is not { } process) return;
        foreach (var output in process.Core.Apply(input, ClockMs))
        {
            if (output is not (BranchOutput.Send or BranchOutput.Drop) && random.Chance(CrashPermille))
            {
                Stop(output is BranchOutput.Reorged ? "crashes in a reorganisation" : "crashes");
                return;
            }

            Do(output, process);
        }

        MostHeld = Math.Max(MostHeld, process.Core.HeldBlocks);
    }

    private void Do(BranchOutput output, MinerProcess process)
    {
        switch (output)
        {
            case BranchOutput.Store store:
                Disk.Branches.AddRange(store.Blocks);
                break;
            case BranchOutput.Save save:
                Save(save.Choices);
                break;
            case BranchOutput.Send send:
                if (send.Message is WorkMessage.Head { Header: { } header }) RequireStored(header);
                world.Send(index, send.To, send.Message);
                break;
            case BranchOutput.Serve serve:
                var answer = serve.Answer ?? BranchServer.Answer(serve.Request, process.Core.View, Disk.Chain);
                world.Send(index, serve.To, answer);
                break;
            case BranchOutput.Extended extended:
                MoveHead(process, extended.Head, []);
                break;
            case BranchOutput.Reorged reorged:
                world.Outcomes.Add("reorganisations");
                MoveHead(process, reorged.To, reorged.Disconnected);
                break;
            case BranchOutput.Finalized finalized:
                world.Oracle.CheckFinal(index, finalized.Block.Id, process.Head);
                After(process, random.Between(1, 60), () => Commit(finalized, process));
                break;
            case BranchOutput.Misbehaviour fault:
                Blame(fault);
                break;
        }
    }

    private void Save(BranchChoices choices)
    {
        if (choices is { Stage: ConflictStage.Open, Conflict: { } conflict }) world.Oracle.CheckConflict(index, conflict);
        world.Trace.Add(world.Agenda.Now, index, $"conflict {choices.Stage}", choices.Conflict?.Common.Height);
        Disk.Choices = choices;
    }

    private void MoveHead(MinerProcess process, Checkpoint head, IReadOnlyList<Block> disconnected)
    {
        world.Trace.Add(world.Agenda.Now, index, $"head {head.Height}, disconnects {disconnected.Count}", head.BlockId);
        world.Oracle.CheckMove(index, process.Head, head.BlockId, disconnected);
        MiningOracle.Require(world.Oracle.GetWork(head.BlockId) == head.TotalWork, "work", $"n{index} miscounts its work");
        process.Head = head.BlockId;
        var returned =
            disconnected.SelectMany(block => block.Transactions).Select(Traffic.Instance.Find).OfType<Transaction>();
        foreach (var transaction in returned) process.Submit(transaction);
    }

    private void Commit(BranchOutput.Finalized finalized, MinerProcess process)
    {
        process.Commit(finalized);
        Feed(new BranchInput.TipReached(process.Ledger.Tip));
    }

    private void Blame(BranchOutput.Misbehaviour fault)
    {
        world.Trace.Add(world.Agenda.Now, index, "blames", fault.Reason);
        var isRogue = fault.Peer == MiningWorld.GetPeerId(RogueMiner.Index);
        MiningOracle.Require(isRogue || !fault.IsProven, "blame", $"n{index} blames a correct node: {fault.Reason}");
        if (isRogue) world.Outcomes.Add("rogues ignored");
    }

    private void RequireStored(BlockHeader header) => MiningOracle.Require(
        Disk.Chain.Height >= header.Height || Disk.Branches.Exists(block => block.Header == header),
        "durability",
        $"n{index} announces block {header.Height} before it has stored it");
}
