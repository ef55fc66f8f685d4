using System.Security.Cryptography;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Parts;
using Vivim.Chain.Hosting;
using Vivim.Chain.Networks;
using Vivim.Chain.Stores;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Node;
using Vivim.Ledger;
using Vivim.Ledger.Events;
using Vivim.Ledger.Snapshots;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Snapshots;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Storage;

/// <summary>Opens a data folder in this process as a node does, and reads all data that the node would serve or use.</summary>
internal sealed class DataFolderReading : IDisposable
{
    private readonly IncrementalHash read = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly NodeSettings settings;
    private readonly string data;

    private DataFolderReading(string data)
    {
        this.data = data;
        settings = TestSettings.Of(("data", data));
    }

    /// <returns>The hash of all that was read; or the sentence with which the node refuses to start, or to answer.</returns>
    public static (string? Read, string? Refusal) Of(string data)
    {
        using var reading = new DataFolderReading(data);
        try
        {
            reading.ReadAll();
            return (Convert.ToHexString(reading.read.GetHashAndReset()), null);
        }
        catch (Exception e) when (StartFailure.Explain(e, reading.settings) is { } refusal)
        {
            return (null, refusal.Message);
        }
        catch (StartException e)
        {
            return (null, e.Message);
        }
    }

    public void Dispose() => read.Dispose();

    private void ReadAll()
    {
        var declared = new NodeData(TestSettings.Parts);
        using var folder = NodeFolder.Open(data, declared.Files);
        declared.PrepareFiles(folder, NullLogger.Instance, CancellationToken.None);
        using var stores = NodeJournals.Open(settings.Database, folder);
        using var signers = new SqliteSignerStore(folder.PathOf(ChainFiles.Signer));
        using var network = new NetworkFolder(data).Read(ChainSettings.From(settings.Reader).Genesis);
        network.RequireSignerRows(signers, folder.PathOf(ChainFiles.Signer));
        Add(network.Genesis.Hash.ToArray());
        Add(network.Operator.ToString());
        foreach (var validator in network.Validators.Values) Add(validator.PublicKey.Bytes, signers.Load(validator.PublicKey)!.ToBytes());

        using var chain = new SqliteChainStore(folder.PathOf(ChainFiles.Blocks));
        using var values = new SqliteStateStore(folder.PathOf(ChainFiles.State));
        var ledger = new NodeLedger(network.Genesis, chain, values, Ed25519Scheme.Instance);
        var groups = NodeJournals.GroupsOf(TestSettings.Parts);
        ChainFiles.RequireJournals(folder);
        // What the actor system's configuration is made of; it opens the journals.
        foreach (var group in groups) stores.Journal(group, ConfigurationFactory.Empty);
        ReadChain(chain, ledger);
        ReadState(ledger);
        foreach (var group in groups) ReadJournal(folder.PathOf(SqliteJournal.FileOf(group)));
        ReadSnapshots(folder.PathOf(ChainFiles.Snapshots), network.Genesis);
    }

    private void ReadChain(SqliteChainStore chain, NodeLedger ledger)
    {
        var (oldest, newest) = chain.Heights();
        Add($"{oldest} {newest} {ledger.Tip}");
        foreach (var change in chain.SetChangesBelow(long.MaxValue)) Add($"{change.Header.Id}");
        var actors = new HashSet<Did>();
        for (var height = oldest; height <= newest; height++)
        {
            var record = chain.Read(height)!;
            Add(record.Block, record.Certificate);
            Add(record.Receipts, record.Events);
            foreach (var receipt in StoredReceipts.Decode(record.Receipts)) Add($"{chain.Find(receipt.TransactionId)}");
            actors.UnionWith(StoredEvents.Decode(record.Events).Select(e => e.Actor));
        }

        // Scans pass over blocks by their summaries.
        var filters = actors.Take(5).Select(actor => new EventFilter([actor], []))
            .Append(new EventFilter([], [LedgerEventType.Unfollowed]));
        foreach (var filter in filters)
        {
            for (var scan = new EventScan(chain, filter, default); scan.Next.Height <= newest;)
            {
                foreach (var found in scan.Step(newest)) Add($"{found}");
            }
        }
    }

    private void ReadState(NodeLedger ledger)
    {
        foreach (var (key, value) in ledger.Range([], [], int.MaxValue, certified: true))
        {
            Add(key, value);
            Add(ledger.State.Get(key) ?? []);
        }

        // A proof of absence reads the neighbours by their hashes.
        foreach (var key in Enumerable.Range(0, 20).Select(i => SHA256.HashData([(byte)i]))) Add(ledger.Prove([key])!.ToBytes());
    }

    private void ReadJournal(string file)
    {
        using var connection = new SqliteConnection(SqliteDatabase.ConnectionString(file));
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText =
            "SELECT persistence_id || ' ' || sequence_number || ' ' || manifest || ' ' || identifier, "
            + "message FROM journal ORDER BY persistence_id, sequence_number";
        using var rows = command.ExecuteReader();
        while (rows.Read())
        {
            Add(rows.GetString(0));
            Add(rows.GetFieldValue<byte[]>(1));
        }
    }

    /// <summary>A node checks what it sends of a snapshot, and offers none that it cannot read: others ask for it elsewhere.</summary>
    private void ReadSnapshots(string path, GenesisFile genesis)
    {
        var snapshots = new SnapshotFolder(path, keep: 2);
        if (snapshots.Offers is not [var offer, ..]) throw new StartException($"no snapshot of {path} is offered");
        var manifest = SnapshotManifest.FromBytes(snapshots.ReadManifest(offer.Id, out _));
        manifest.Verify(genesis);
        Add(manifest.ToBytes());
        for (var i = 0; i < manifest.Chunks.Count; i++)
        {
            var chunk = snapshots.ReadChunk(offer.Id, i, out var damage);
            if (damage is not null) throw new StartException($"a chunk of {path} is not sent: {damage}");
            Add(chunk!);
        }
    }

    private void Add(string text) => Add(System.Text.Encoding.UTF8.GetBytes(text));

    private void Add(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second = default)
    {
        read.AppendData(BitConverter.GetBytes(first.Length));
        read.AppendData(first);
        read.AppendData(second);
    }
}
