using Vivim.Chain.Branches;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Mining;

/// <summary>
/// A peer with a small share of the work, which spends it on wrong blocks. It sees a correct node's branch.
/// </summary>
internal sealed class RogueMiner
{
    public const int Index = 200;

    private readonly MiningWorld world;
    private readonly IReadOnlyList<MinerNode> nodes;
    private readonly SeededRandom random;
    private readonly Dictionary<Hash256, Block> bodies = [];
    private WorkMessage.Head? claim;

    public RogueMiner(MiningWorld world, IReadOnlyList<MinerNode> nodes)
    {
        this.world = world;
        this.nodes = nodes;
        random = world.Stream(3);
        world.Connect(Index, Answer);
        world.Agenda.After(random.Between(1_000, 6_000), Act);
        Announce();
    }

    public bool IsActive { get; set; } = true;

    private enum Trick
    {
        NoWork,
        FutureTime,
        Orphan,
        WrongRoot,
        WithheldBody,
        WrongBody,
        RepeatedTransaction,
        SkippedTransactions,
    }

    private void Announce()
    {
        if (!IsActive) return;
        if (claim is not null) world.Send(Index, PeerId.Everybody, claim);
        world.Agenda.After(500, Announce);
    }

    private void Act()
    {
        if (!IsActive) return;
        world.Agenda.After(random.Between(3_000, 9_000), Act);
        if (random.Pick(nodes).Process?.Core.View is not { } view) return;
        if (view.Mined.FindRoots(view.Head.Height + 1) is not { } roots) return;

        var trick = random.Pick(Enum.GetValues<Trick>());
        world.Trace.Add(world.Agenda.Now, Index, $"tries {trick}");
        var block = Forge(trick, view, roots);
        if (trick == Trick.WrongBody) bodies[block.Id] = block with { Transactions = [] };
        else if (trick != Trick.WithheldBody) bodies[block.Id] = block;
        claim = new WorkMessage.Head(view.Head.TotalWork + (100 * MiningWorld.FirstWork), block.Header);
    }

    private Block Forge(Trick trick, BranchView view, ExecutedRoots roots)
    {
        var deeds = random.Pick(Traffic.Instance.People).Select(deed => (deed.Instead ?? deed.Transaction).Envelope).ToList();
        List<TransactionEnvelope> transactions = trick == Trick.RepeatedTransaction
            ? [deeds[0], deeds[0]]
            : [deeds[0] with { Signature = deeds[1].Signature }, .. random.Shuffled(deeds.Skip(1))];
        var timeMs = MiningWorld.GenesisTime + world.Agenda.Now;
        var header = world.Rules.CreateHeader(
            view.Head, roots, Block.TransactionRootOf(transactions), MiningWorld.CreateKey(Index), timeMs);
        header = trick switch
        {
            Trick.NoWork => header with { Target = WorkTarget.ToBytes(1) },
            Trick.FutureTime => header with { TimeMs = timeMs + 3_600_000 },
            Trick.Orphan => header with { Parent = header.TransactionRoot },
            Trick.WrongRoot => header with { StateRoot = header.TransactionRoot },
            _ => header,
        };
        var block = new Block(header, transactions, [], null);
        return trick == Trick.NoWork ? block : world.Solve(block);
    }

    private void Answer(PeerId from, WorkMessage message)
    {
        if (IsActive
            && message is WorkMessage.GetBodies { Wanted: [.., var last] }
            && bodies.TryGetValue(last.BlockId, out var block))
        {
            world.Send(Index, from, new WorkMessage.Bodies([block]));
        }
    }
}
