using Vivim.Ledger.Execution;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;
using Vivim.Simulator.Nodes;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Mining;

/// <summary>What the nodes of one mined run share: the genesis, virtual time, a lossy network, and the oracle.</summary>
internal sealed class MiningWorld
{
    /// <summary>The work of the first block. The hashes are real, so it is close to the least that a chain allows.</summary>
    public const int FirstWork = 400;

    public const long GenesisTime = 1_700_000_000_000;

    private static readonly PublicKey Voter = CreateKey(0);

    private readonly SeededRandom links;
    private readonly Dictionary<int, Action<PeerId, WorkMessage>> inboxes = [];

    public MiningWorld(ulong seed, bool keepsText)
    {
        Seed = seed;
        links = Stream(1);
        Trace = new Trace(keepsText);
        var depth = Stream(2).Pick<uint>([1, 2, 3, 6, 12]);
        Genesis = new GenesisFile
        {
            ChainId = Traffic.ChainId,
            Time = GenesisTime,
            RulesVersion = ExecutionRules.Newest,
            Engine = GenesisFile.WorkEngine,
            VotingPower = GenesisFile.ProofOfStake,
            Validators = [new GenesisValidator(Did.OfKey(Voter).ToString(), 1)],
            Tokens = new TokenAllocation { Treasury = 1_000_000 * TokenAmount.UnitsPerViv, Accounts = [] },
            // A short half-life lets the branches of a partition differ in their targets.
            Work = new WorkParameters { Target = $"{WorkTarget.FromWork(FirstWork)}", HalfLifeMs = 32_000, FinalityDepth = depth },
        };
        Rules = Genesis.GetWorkRules();
        Oracle = new MiningOracle(Genesis);
    }

    public ulong Seed { get; }

    public GenesisFile Genesis { get; }

    public WorkRules Rules { get; }

    public Agenda Agenda { get; } = new();

    public Trace Trace { get; }

    public MiningOracle Oracle { get; }

    /// <summary>How often each notable thing has happened.</summary>
    public List<string> Outcomes { get; } = [];

    /// <summary>The nodes on one side of a partition. Empty while there is none.</summary>
    public HashSet<int> CutOff { get; set; } = [];

    public int LossPermille { get; set; }

    public int MaxDelayMs { get; set; } = 50;

    public static PeerId GetPeerId(int node) => PeerId.OfEncodedKey([(byte)node]);

    public static PublicKey CreateKey(int node)
    {
        using var key = new SigningKey(Enumerable.Repeat((byte)node, SigningKey.SeedSize).ToArray());
        return key.PublicKey;
    }

    public SeededRandom Stream(ulong stream) => new(Seed, stream);

    /// <summary>Really finds a header's nonce, and tells the oracle of the block.</summary>
    public Block Solve(Block block)
    {
        var header = new NonceSearch(block.Header).Try(int.MaxValue) ?? throw new InvalidOperationException("no nonce fits");
        Oracle.Add(header);
        return block with { Header = header };
    }

    public void Connect(int node, Action<PeerId, WorkMessage> inbox) => inboxes[node] = inbox;

    /// <summary>Sends a message through its encoding. It may be lost, or overtake another.</summary>
    public void Send(int from, PeerId to, WorkMessage message)
    {
        var bytes = message.ToBytes();
        foreach (var (node, inbox) in inboxes)
        {
            var isAddressed = node != from && (to == PeerId.Everybody || to == GetPeerId(node));
            if (!isAddressed || CutOff.Contains(from) != CutOff.Contains(node) || links.Chance(LossPermille)) continue;
            Agenda.After(links.Between(1, MaxDelayMs), () => inbox(GetPeerId(from), WorkMessage.FromBytes(bytes)));
        }
    }
}
