using Microsoft.Data.Sqlite;
using Vivim.Cli.Load;
using Vivim.Client;
using Vivim.Ledger.Events;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;
using Vivim.Storage.Sqlite;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>
/// Writes a valid chain of signed follows into a stopped node's folder. It is several times faster than the node, because
/// it verifies nothing, keeps the tree in memory, and builds the two indexes of random keys at the end.
/// </summary>
internal sealed class LargeChain
{
    /// <summary>Each person follows as many, and adds four more keys.</summary>
    private const int FollowsPerPerson = 200;

    private const int PeoplePerBlock = 95;

    /// <summary>The default of state-sync.every-heights.</summary>
    public const ulong SnapshotHeights = 500;

    /// <summary>An idle node takes half an hour for so many blocks, and has its feeds by then.</summary>
    private const ulong HeightsBeforeSnapshot = 60;

    /// <summary>A little less than a key takes, so that the tree is first paged just before the end.</summary>
    private const long TreeBytesPerKey = 142;

    private readonly SigningKey validator;
    private readonly SqliteChainStore chain;
    private readonly SqliteStateStore values;
    private readonly LedgerState state;
    private readonly List<(Hash256 Id, TransactionPosition Position)> positions = [];
    private ChainTip tip;

    private LargeChain(GenesisFile genesis, SigningKey validator, SqliteChainStore chain, SqliteStateStore values, int keys)
    {
        this.validator = validator;
        this.chain = chain;
        this.values = values;
        chain.Initialize(genesis.Hash);
        state = new LedgerState(values, historyBudget: 0, minHistory: 0, keys * TreeBytesPerKey);
        tip = ChainTip.Of(genesis, state.Apply(0, GenesisState.Of(genesis)), state);
    }

    /// <summary>The graph whose chain has a little more than so many keys.</summary>
    public static FollowGraph GenerateGraph(int keys)
    {
        var people = keys / FollowsPerPerson;
        return new SmallWorldGraph(people, people * FollowsPerPerson, Seed: 1).Generate();
    }

    /// <summary>Replaces the folder's chain with one that ends shortly before a snapshot is due.</summary>
    public static void Write(string data, FollowGraph graph, GraphPeople people)
    {
        var folder = new OperatorFolder(data);
        var genesis = GenesisFile.FromJson(RegularFile.Read(folder.Genesis, GenesisFile.MaxSize));
        using var key = SigningKey.ReadFrom(folder.ValidatorKey(1));
        var chainFile = Path.Combine(data, BackupFolder.Chain);
        var stateFile = Path.Combine(data, BackupFolder.State);
        SqliteDatabase.Delete(chainFile);
        SqliteDatabase.Delete(stateFile);

        using var unlogged = SqliteDatabase.OpenWriter(stateFile, SqliteStateStore.Schema);
        unlogged.Execute("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; DROP INDEX state_by_hash;");
        using var stateStore = new SqliteStateStore(unlogged, unlogged);
        using var chainStore = new SqliteChainStore(chainFile);
        var made = new LargeChain(genesis, key, chainStore, stateStore, (int)graph.EdgeCount);
        made.CommitAll(graph, people);
        unlogged.Execute("CREATE INDEX state_by_hash ON state (hash)");
        using var indexer = SqliteDatabase.OpenWriter(chainFile);
        made.IndexTransactions(indexer);

        // A validator signs nothing while its row is behind the blocks that it has signed.
        using var signers = new SqliteSignerStore(Path.Combine(data, "signer.db"));
        var version = signers.Require(key.PublicKey).Version;
        signers.Record(key.PublicKey, SignerRow.ClosedAt(made.tip.Height) with { Version = version + 1 });
    }

    private void CommitAll(FollowGraph graph, GraphPeople people)
    {
        var parameters = tip.System.Parameters;
        var everybody = Enumerable.Range(0, people.Count);
        foreach (var batch in everybody.Chunk((int)(parameters.MaxRegistrations / parameters.QuotaWindowHeights)))
        {
            Commit([.. batch.Select(person => SignRegistration(people, person))]);
        }

        foreach (var batch in everybody.Chunk(PeoplePerBlock))
        {
            Commit([.. batch.AsParallel().AsOrdered().SelectMany(person => SignFollows(graph, people, person))]);
            if (state.FlushIsDue) Flush();
        }

        while ((tip.Height + HeightsBeforeSnapshot) % SnapshotHeights != 0) Commit([]);
        Flush();
        chain.DropChangesUpTo(tip.Height);
    }

    private Transaction SignRegistration(GraphPeople people, int person)
    {
        using var key = people.KeyOf(person);
        return Sign(key, people.KeyDidOf(person), nonce: 0, new() { RegisterIdentity = Person.Registration(key.PublicKey) });
    }

    private List<Transaction> SignFollows(FollowGraph graph, GraphPeople people, int person)
    {
        using var key = people.KeyOf(person);
        var bodies = graph.Follows[person].Select(followee =>
            new V1.TransactionBody { Follow = new V1.Follow { Followee = $"{people.DidOf(followee)}" } });
        return [.. bodies.Select((body, nonce) => Sign(key, people.DidOf(person), (ulong)nonce, body))];
    }

    private Transaction Sign(SigningKey key, Did sender, ulong nonce, V1.TransactionBody body)
    {
        body.ChainId = tip.ChainId;
        body.Sender = $"{sender}";
        body.Nonce = nonce;
        body.ExpiryHeight = tip.Height + 1;
        return Transaction.TryDecode(TransactionEnvelope.Sign(body, key), out var transaction, out var refusal)
            ? transaction
            : throw new InvalidOperationException(refusal.Message);
    }

    private void Commit(List<Transaction> transactions)
    {
        var envelopes = transactions.ConvertAll(transaction => transaction.Envelope);
        var header = tip.NextHeader(round: 0, tip.TimeMs + 1, validator.PublicKey, envelopes, [], tip.Certificate);
        var block = new Block(header, envelopes, [], tip.Certificate);
        var vote = Vote.Sign(VoteType.Precommit, header.Height, 0, block.Id, tip.ChainId, validator);
        var certificate = new CommitCertificate(header.Height, 0, block.Id, [new CommitSignature(0, vote.Signature)]);
        var result = BlockExecution.Execute(state, tip, block, transactions);
        var record = new BlockRecord(
            header.Height,
            block.ToBytes(),
            certificate.ToBytes(),
            StoredReceipts.Encode(result.Receipts),
            StoredEvents.Encode(result.Events));
        chain.Append(record, transactionIds: [], changes: [], setChange: null);
        positions.AddRange(transactions.Select((one, index) => (one.Id, new TransactionPosition(header.Height, (uint)index))));
        tip = tip.After(block, certificate, result, state.Apply(header.Height, result.Changes), state);
    }

    private void Flush()
    {
        var flush = state.BeginFlush()!;
        values.Write(flush.Height, flush.Changes, flush.Pages);
        state.CompleteFlush();
    }

    private void IndexTransactions(SqliteConnection connection)
    {
        positions.Sort(static (one, other) => one.Id.CompareTo(other.Id));
        using var transaction = connection.BeginTransaction();
        using var insert = connection.Statement("INSERT INTO transactions (id, height, position) VALUES ($0, $1, $2)", 3);
        foreach (var (id, (height, index)) in positions) insert.With(id.ToArray(), (long)height, (long)index).ExecuteNonQuery();
        transaction.Commit();
    }
}
