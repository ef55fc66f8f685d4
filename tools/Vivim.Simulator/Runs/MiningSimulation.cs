using Vivim.Chain.Branches;
using Vivim.Ledger;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Mining;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Runs;

/// <summary>
/// One run of a mined chain under one seed. First the network splits, loses messages, and nodes crash. Then all heals,
/// and every node must come to the heaviest chain, with each acknowledged transaction executed once.
/// </summary>
internal sealed class MiningSimulation
{
    /// <summary>Long enough for an ignored peer's minute, and for several adoptions in a row.</summary>
    private const long CalmTimeMs = 600_000;

    private const int CheckIntervalMs = 1_000;

    private readonly MiningWorld world;
    private readonly SeededRandom random;
    private readonly List<MinerNode> nodes = [];
    private readonly RogueMiner? rogue;
    private readonly long wildTimeMs;
    private readonly List<Transaction> acknowledged = [];
    private int unsent;
    private int faults;

    /// <param name="heights">The faults last for this many intervals, and for twice the finality depth more.</param>
    public MiningSimulation(ulong seed, int miners, ulong heights, bool hasRogue, bool keepsText = false)
    {
        world = new MiningWorld(seed, keepsText);
        random = world.Stream(4);
        wildTimeMs = 1_000 * ((long)heights + (2 * world.Rules.Depth));
        var shares = Enumerable.Range(0, miners).Select(_ => random.Between(1, 10)).ToList();
        var hashRate = MiningWorld.FirstWork * random.Between(7, 20) / 10.0;
        foreach (var share in shares) nodes.Add(new MinerNode(world, nodes.Count, hashRate * share / shares.Sum()));
        rogue = hasRogue ? new RogueMiner(world, nodes) : null;
        foreach (var deeds in Traffic.Instance.People)
        {
            Send(new Queue<Transaction>(deeds.Select(deed => deed.Instead ?? deed.Transaction)));
        }
    }

    public SimulationResult Run()
    {
        Violation? violation = null;
        try
        {
            RunWild();
            RunCalm();
            CheckChain();
        }
        catch (ViolationException e)
        {
            violation = e.Violation;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            violation = new Violation("exception", $"{e.GetType().Name}: {e.Message}");
        }

        var trace = world.Trace;
        var height = nodes.Min(node => node.Disk.Chain.Height);
        var mostHeld = nodes.Max(node => node.MostHeld);
        return new SimulationResult(
            height, faults, violation, Disagreed: false, Culprits: 0, mostHeld, trace.Hash, trace.Count, trace.Lines)
        {
            Outcomes = world.Outcomes,
        };
    }

    /// <summary>A person sends each transaction until one node acknowledges it, and never again.</summary>
    private void Send(Queue<Transaction> transactions)
    {
        unsent += transactions.Count;
        Step();

        void Step()
        {
            if (random.Pick(nodes).Submit(transactions.Peek()))
            {
                acknowledged.Add(transactions.Dequeue());
                unsent--;
            }

            if (transactions.Count > 0) world.Agenda.After(random.Between(100, 1_500), Step);
        }
    }

    private void RunWild()
    {
        while (world.Agenda.Now < wildTimeMs)
        {
            world.CutOff = random.Chance(600) ? [.. Enumerable.Range(0, nodes.Count).Where(_ => random.Chance(500))] : [];
            world.LossPermille = random.Pick([0, 0, 50, 300]);
            world.MaxDelayMs = random.Pick([20, 100, 600]);
            foreach (var node in nodes) node.CrashPermille = random.Pick([0, 0, 10, 50]);
            faults++;
            world.Trace.Add(world.Agenda.Now, -1, $"cuts off [{string.Join(' ', world.CutOff)}], loses", world.LossPermille);
            Pass(random.Between(500, 3_000 * world.Rules.Depth));
        }

        world.CutOff = [];
        world.LossPermille = 0;
        world.MaxDelayMs = 20;
        rogue?.IsActive = false;
        foreach (var node in nodes) node.CrashPermille = 0;
        world.Trace.Add(world.Agenda.Now, -1, "heals");
    }

    private void RunCalm()
    {
        var end = world.Agenda.Now + CalmTimeMs;
        while (FindUnrest() is { } unrest)
        {
            MiningOracle.Require(world.Agenda.Now < end, "liveness", $"long after the healing, {unrest}");
            Pass(CheckIntervalMs);
        }
    }

    private void Pass(long durationMs)
    {
        var end = world.Agenda.Now + durationMs;
        world.Agenda.At(end, static () => { });
        while (world.Agenda.Step(end))
        {
        }
    }

    /// <returns>Null once all nodes run on one chain that has everything.</returns>
    private string? FindUnrest()
    {
        if (nodes.Exists(node => node.Process is null || node.Process.Core.View.Pause is not (null or MiningPause.Executing)))
        {
            return "a node is down or stopped";
        }

        if (nodes.DistinctBy(node => node.Process?.Head).Count() > 1) return "the nodes have different heads";
        var lost = acknowledged.Count(transaction => nodes.Exists(node => node.Disk.Chain.Find(transaction.Id) is null));
        return lost + unsent > 0
            ? $"{lost} acknowledged transactions are not final everywhere, and {unsent} are refused"
            : null;
    }

    /// <summary>Executes each node's chain again from the genesis.</summary>
    private void CheckChain()
    {
        var longest =
            nodes.MaxBy(node => node.Disk.Chain.Height)?.Disk.Chain ?? throw new InvalidOperationException("no node");
        var verifier = new ChainVerifier(world.Genesis);
        var executed = new List<Hash256>();
        var included = 0;
        for (var height = 1UL; longest.Read(height) is { } record; height++)
        {
            executed.AddRange(verifier.Add(record).Receipts.Select(receipt => receipt.TransactionId));
            included += Block.FromBytes(record.Block).Transactions.Count;
            var isShared = nodes.TrueForAll(
                node => node.Disk.Chain.Read(height)?.Certificate.SequenceEqual(record.Certificate) != false);
            MiningOracle.Require(isShared, "agreement", $"the nodes end with different final blocks at height {height}");
        }

        verifier.AuditSupply();
        var expected = acknowledged.Select(transaction => transaction.Id).Order();
        MiningOracle.Require(
            executed.Order().SequenceEqual(expected), "once", "the receipts are not one for each transaction");
        // After an adoption, a pool may hold a follow whose sender is not registered again yet. A block then skips it.
        var maySkip = rogue is not null || world.Outcomes.Contains("adoptions");
        MiningOracle.Require(
            maySkip || included == executed.Count, "once", "correct miners have included a transaction twice");
    }
}
