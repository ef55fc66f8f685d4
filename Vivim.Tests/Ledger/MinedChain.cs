using Vivim.Ledger;
using Vivim.Ledger.Engines;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Ledger;

/// <summary>
/// One miner's chain with its ledger, a block a second. It is deterministic, so two chains share their blocks until
/// they get different miners or transactions.
/// </summary>
internal sealed class MinedChain
{
    public const int Depth = 3;
    public const ulong ValidatorUnits = 1_000 * TokenAmount.UnitsPerViv;

    public static readonly GenesisFile Genesis = TestChain.GenesisWith(new ChainParameters { MaxBlockTransactions = 100 }, 3) with
    {
        Engine = GenesisFile.WorkEngine,
        VotingPower = GenesisFile.ProofOfStake,
        Tokens = new TokenAllocation
        {
            Treasury = 100_000 * TokenAmount.UnitsPerViv,
            Accounts = [new AllocatedAccount($"{Did.OfKey(TestChain.Validator.PublicKey)}", ValidatorUnits)],
            Parameters = GovernanceParameters.Development,
        },
        Work = new WorkParameters { Target = $"{WorkTarget.FromWork(256)}", FinalityDepth = Depth },
    };

    public static readonly WorkRules Rules = Genesis.GetWorkRules();

    public MinedChain(IChainStore? store = null)
    {
        Store = store ?? new MemoryChainStore();
        Ledger = Open();
    }

    public IChainStore Store { get; }

    public NodeLedger Ledger { get; private set; }

    public PublicKey Miner { get; set; } = Person.KeyOf("miner").PublicKey;

    public long IntervalMs { get; set; } = 1_000;

    /// <summary>All blocks, final or not. The one of height 1 is the first.</summary>
    public List<Block> Blocks { get; } = [];

    public Checkpoint Head { get; private set; } = Rules.Genesis;

    public WorkMessage.Head Announcement => new(Head.TotalWork, Blocks.LastOrDefault()?.Header);

    public static Block Solve(Block block) => block with { Header = new NonceSearch(block.Header).Try(int.MaxValue)! };

    /// <summary>A chain with a number of common blocks, and then its own.</summary>
    public static MinedChain Fork(int common, string miner, int own)
    {
        var chain = new MinedChain();
        chain.MineEmpty(common);
        chain.Miner = Person.KeyOf(miner).PublicKey;
        chain.MineEmpty(own);
        return chain;
    }

    /// <summary>The next block, without its work.</summary>
    public Block Prepare(params IReadOnlyList<TransactionEnvelope> transactions)
    {
        var roots = Ledger.Tip.Mined!.FindRoots(Head.Height + 1)!;
        var header = Rules.CreateHeader(Head, roots, Block.TransactionRootOf(transactions), Miner, Head.TimeMs + IntervalMs);
        return new Block(header, transactions, [], null);
    }

    /// <summary>Mines a block, and executes the one that it makes final.</summary>
    public Block Mine(params IReadOnlyList<TransactionEnvelope> transactions)
    {
        var block = Solve(Prepare(transactions));
        Assert.True(Rules.TryExtend(Head, block.Header, out var head, out var problem), problem);
        Head = head;
        Blocks.Add(block);
        if (Blocks.Count > Depth)
        {
            var successors = Blocks.TakeLast(Depth).Select(successor => successor.Header);
            Ledger.Commit(Blocks[^(Depth + 1)], new Finality.Buried([.. successors]), static _ => false);
        }

        return block;
    }

    public void MineEmpty(int count)
    {
        for (var i = 0; i < count; i++) Mine();
    }

    /// <summary>Mines a block and enough on top, and returns its receipts.</summary>
    public IReadOnlyList<Receipt> Execute(params IReadOnlyList<TransactionEnvelope> transactions)
    {
        var height = Mine(transactions).Header.Height;
        MineEmpty(Depth);
        return StoredReceipts.Decode(Store.Read(height)!.Receipts);
    }

    public void Restart() => Ledger = Open();

    private NodeLedger Open() => new(Genesis, Store, new MemoryStateStore(), Ed25519Scheme.Instance, historyBudget: 0);
}
