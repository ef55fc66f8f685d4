using Vivim.Actors.Dispatch;
using Vivim.Actors.Parts;
using Vivim.Chain.Pool;
using Vivim.Chain.Queries;
using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Hosting;

/// <summary>The queries over one node's stores and actors.</summary>
internal sealed class OfferedChain : IChain
{
    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(10);

    public OfferedChain(PartContext node, ChainStores stores, ChainActors actors)
    {
        // Half of the processors are left to the chain's own work.
        var atOnce = Math.Max(1, Environment.ProcessorCount / 2);
        var (scans, reads) = (new CallerTurns(atOnce), new CallerTurns(atOnce));
        var state = new StateReads(actors.Ledger, reads, stores.Ledger.Shared);
        var pool = new PoolLookup(find => actors.Pool.Region.AskPool<TransactionsFound>(find, PoolLimit, CancellationToken.None));
        Genesis = stores.Network.Genesis;
        Identities = new IdentityQueries(state);
        Graph = new GraphQueries(state);
        State = new StateQuery(state, actors.Heights, node.Clock);
        Validators = new ValidatorQueries(node.System, actors.Ledger, stores.Reader, node.Clock);
        Blocks = new BlockQueries(stores.Reader, reads, scans, actors.Heights, actors.Known, node.Clock)
        {
            Engine = stores.Ledger.Engine,
            GetTip = () => actors.Tip,
        };
        Heads = actors.Mining is { } mining ? new HeadQueries(mining.Heads, mining.Branches, stores.Scanned, scans) : null;
        Transactions = new TransactionQuery(stores.Reader, pool, actors.Waits, actors.Heights, node.Clock)
        {
            Heads = actors.Mining?.Heads,
            Backups = node.Offers.Find<IBackups>(),
        };
        Events = new EventQuery(stores.Scanned, scans, actors.Heights, actors.Known, node.Clock);
        Status = new StatusQuery(actors.Ledger, actors.Sync, actors.Pool, stores.Reader, node.Clock);
        Sending = new SenderQueries(state, Blocks, actors.Pool, node.Clock);
        Submissions = new Submissions(
            Genesis.ChainId, () => actors.Parameters, actors.Pool, actors.Heights, actors.Known, actors.Accepted, node.Clock)
        {
            Recent = actors.Recent,
        };
        BackPressure = new BackPressure(() => actors.Tip, actors.Capacity, actors.Heights, node.Clock);
        Senders = new PoolSenders(actors.Pool);
    }

    public GenesisFile Genesis { get; }

    public IdentityQueries Identities { get; }

    public GraphQueries Graph { get; }

    public StateQuery State { get; }

    public ValidatorQueries Validators { get; }

    public BlockQueries Blocks { get; }

    public HeadQueries? Heads { get; }

    public TransactionQuery Transactions { get; }

    public EventQuery Events { get; }

    public StatusQuery Status { get; }

    public SenderQueries Sending { get; }

    public Submissions Submissions { get; }

    public BackPressure BackPressure { get; }

    public PoolSenders Senders { get; }
}
