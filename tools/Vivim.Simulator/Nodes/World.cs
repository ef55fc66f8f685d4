using Vivim.Chain.Consensus;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Keys;
using Vivim.Simulator.Network;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;

namespace Vivim.Simulator.Nodes;

/// <summary>What the parts of one simulation share: time, network, nodes, and the oracle that is told what they do.</summary>
internal sealed class World
{
    /// <summary>The genesis' time in milliseconds since 1970; nodes start a second later.</summary>
    private const long GenesisTime = 1_700_000_000_000;

    /// <summary>What a validator may hold in memory: messages, votes, blocks.</summary>
    private const int HeldPerNetwork = 100;

    private const int HeldPerNode = 40;

    /// <summary>Stories take many heights, so only every eighth seed plays one.</summary>
    private const ulong SeedsPerStory = 8;

    private static readonly Lazy<Story[]> Stories =
        new(() => [TheftStory.Write(ExecutionRules.Newest), .. PostStory.Write(ExecutionRules.Newest)]);

    private readonly Authorities? authorities;
    private readonly Dictionary<PublicKey, int> numbers;
    private readonly Dictionary<TransactionEnvelope, Transaction> signedHere = [];

    /// <param name="stakeLiars">On a chain with stake, how many validators lie. Otherwise null.</param>
    public World(
        ulong seed,
        int nodes,
        IReadOnlyList<ulong> powers,
        Authorities? authorities,
        bool realSignatures,
        bool keepsText,
        bool hasTokens = false,
        int? stakeLiars = null)
    {
        Seed = seed;
        this.authorities = authorities;
        Trace = new Trace(keepsText);
        Keys = [.. Enumerable.Range(0, nodes).Select(i => new SimulatedKey(ValidatorKeys.Real(i), !realSignatures))];
        numbers = Keys.Select((key, i) => (key, i)).ToDictionary(pair => pair.key.PublicKey, pair => pair.i);
        Scheme = realSignatures ? Ed25519Scheme.Instance : new KeyedHashScheme(Keys);
        Genesis = new GenesisFile
        {
            ChainId = Traffic.ChainId,
            Time = GenesisTime,
            RulesVersion = ExecutionRules.Newest,
            Validators = [.. powers.Select((power, i) => new GenesisValidator(Did.OfKey(Keys[i].PublicKey).ToString(), power))],
            Parameters = new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 1_500 },
            Tokens = hasTokens ? GovernanceTraffic.Allocate(Keys.Take(powers.Count).Select(key => key.PublicKey)) : null,
        };
        if (stakeLiars is { } liars && Genesis.Tokens is { } tokens)
        {
            Genesis = StakeTraffic.Prepare(Genesis, tokens, liars, Stream(8));
        }

        Network = new SimulatedNetwork(Agenda, Stream(1), nodes, (from, to, message) => Nodes![to].OnMessage(from, message));
        Oracle = new SafetyOracle(
            new GenesisFacts(Genesis.ChainId, Genesis.Hash, [.. powers.Select((power, i) => new Member(Keys[i].PublicKey, power))]),
            Scheme)
        {
            HoldLimit = HeldPerNetwork + HeldPerNode * nodes,
            Governance = hasTokens ? new GovernanceModel(Genesis) : null,
        };
        Nodes = [.. Keys.Select((key, i) => new Node(this, i, key))];
    }

    public ulong Seed { get; }

    /// <summary>The story that this world plays beside its other traffic, or null.</summary>
    public Story? Story => Seed % SeedsPerStory == 7 ? Stories.Value[Seed / SeedsPerStory % (ulong)Stories.Value.Length] : null;

    public Agenda Agenda { get; } = new();

    public Trace Trace { get; }

    public GenesisFile Genesis { get; }

    public IReadOnlyList<SimulatedKey> Keys { get; }

    public ISignatureScheme Scheme { get; }

    public ConsensusTimeouts Timeouts { get; } =
        new(TimeSpan.FromMilliseconds(1_000), TimeSpan.FromMilliseconds(500), TimeSpan.FromMilliseconds(500));

    public SimulatedNetwork Network { get; }

    public SafetyOracle Oracle { get; }

    public IReadOnlyList<Node> Nodes { get; }

    /// <summary>The right time, in milliseconds since 1970.</summary>
    public long Time => GenesisTime + 1_000 + Agenda.Now;

    /// <summary>Chance for one part of the simulation.</summary>
    public SeededRandom Stream(ulong part) => new(Seed, part);

    /// <summary>The transaction that a client of this world has signed as these bytes, or null.</summary>
    public Transaction? Find(TransactionEnvelope envelope) =>
        Traffic.Instance.Find(envelope) ?? authorities?.Find(envelope) ?? Story?.Find(envelope) ?? signedHere.GetValueOrDefault(envelope);

    /// <summary>Makes a transaction known that a client has signed during the run.</summary>
    public void Remember(Transaction transaction) => signedHere[transaction.Envelope] = transaction;

    /// <summary>The node whose validator has this key.</summary>
    public int NumberOf(PublicKey key) => numbers[key];

    public void Note(int node, string what, object? detail = null) => Trace.Add(Agenda.Now, node, what, detail);
}
