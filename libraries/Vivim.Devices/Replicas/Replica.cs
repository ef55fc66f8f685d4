using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Sync.Compaction;
using Vivim.Sync.Logs;

namespace Vivim.Devices.Replicas;

/// <summary>What a synchronisation has done.</summary>
/// <param name="Rounds">The messages that the operator has answered.</param>
/// <param name="IsEqual">Whether the digests were equal at its end.</param>
/// <param name="HasNewLog">Whether the store was an old copy, and has begun a new log.</param>
internal sealed record ReplicaReport(int Received, int Sent, int Rounds, bool IsEqual, bool HasNewLog)
{
    /// <summary>What reading the mailbox, for the archive keys, has warned of.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Null if no compaction was due.</summary>
    public CompactionOutcome? Compaction { get; init; }
}

/// <summary>The state of a replica.</summary>
/// <param name="Digest">Of its operations, and so without the pending edits.</param>
/// <param name="Locked">The operations whose key this device lacks.</param>
/// <param name="Invalid">The operations that their key does not open. They never have an effect.</param>
/// <param name="SyncedMs">When it last equalled its operator's, in milliseconds since 1970, or 0.</param>
internal sealed record ReplicaStatus(
    Hash256 Digest, long Operations, int Logs, int Pending, long Locked, long Invalid, long SyncedMs);

/// <summary>
/// One device's drafts, lists, bookmarks and read marks (docs/spec/sync.md). Reading and editing need no node.
/// A change that breaks a limit throws <see cref="MalformedException"/>, and a failed call <see cref="VivimException"/>.
/// </summary>
internal sealed class Replica : IDisposable
{
    private readonly ReplicaFile file;
    private readonly string path;
    private readonly TimeProvider clock;

    private Replica(string path, TimeProvider clock)
    {
        this.path = path;
        this.clock = clock;
        file = new ReplicaFile(path);
    }

    /// <summary>Opens or creates a store, which belongs to one key.</summary>
    /// <param name="path">A file in a folder of its own. It holds the documents unencrypted.</param>
    public static async Task<Replica> OpenAsync(string path, TimeProvider clock, CancellationToken cancellation)
    {
        path = Path.GetFullPath(path);
        StoreFile.CreateFolder(path);
        await using var turn = await StoreFile.LockAsync(path, cancellation);
        return new Replica(path, clock);
    }

    /// <summary>Lists a document's entries, by name and item.</summary>
    public IReadOnlyList<Entry> List(string document) => file.Read(sql => new EntryTable(sql).List(document));

    /// <summary>Reads an entry, or null.</summary>
    public Entry? Find(EntryKey key) => file.Read(sql => new EntryTable(sql).Find(key));

    /// <summary>Writes all entries durably, or none. That settles their conflicts too.</summary>
    /// <param name="value">Null to remove them.</param>
    public void Write(IEnumerable<EntryKey> keys, string? value) => file.Transact(sql =>
    {
        var entries = new EntryTable(sql);
        foreach (var key in keys)
        {
            if (!Operation.IsDocumentName(key.Document)) throw new MalformedException("the document has no valid name");
            entries.Edit(key, value, Operation.ToClock(clock.GetUtcNow()));
        }
    });

    /// <summary>Lists the entries that devices have written concurrently, with different values.</summary>
    public IReadOnlyList<EntryConflict> ListConflicts() => file.Read(sql => new EntryTable(sql).ListConflicts());

    /// <summary>Lists the first places in the logs for which a key has signed several operations.</summary>
    public IReadOnlyList<LogFork> ListForks() =>
        file.Read(sql => new OperationTable(sql, new ReplicaStore(sql).ReadState().Person).ListForks());

    /// <summary>Reads the digest and the counts.</summary>
    public ReplicaStatus ReadStatus() => file.Read(sql =>
    {
        var store = new ReplicaStore(sql);
        var state = store.ReadState();
        var table = new OperationTable(sql, state.Person);
        var summary = table.ReadSummary();
        return new ReplicaStatus(
            summary.Digest,
            summary.Count,
            table.ReadClock().Logs.Count,
            new EntryTable(sql).ListPending().Count,
            store.CountLocked(),
            store.CountInvalid(),
            state.SyncedMs);
    });

    /// <summary>Receives the other devices' changes from the called operator, and sends the own ones.</summary>
    /// <param name="device">The same key's store of messages, which has the archive keys.</param>
    public Task<ReplicaReport> SyncAsync(MessageDevice device, CancellationToken cancellation) =>
        RunAsync(device, imported: null, CompactionMode.WhenDue, cancellation);

    /// <summary>Synchronises, and compacts the logs now. The report says what has prevented that.</summary>
    /// <param name="isForced">Whether to go on without missing keys and missing changes.</param>
    public Task<ReplicaReport> CompactAsync(MessageDevice device, bool isForced, CancellationToken cancellation) =>
        RunAsync(device, imported: null, isForced ? CompactionMode.Forced : CompactionMode.Now, cancellation);

    /// <summary>Returns this device's operations as a file for <see cref="LogExport.Read"/>. It calls no node.</summary>
    public byte[] Export(Did person) => LogExport.Write(ListOperations(person.ToString()));

    /// <summary>Makes the called operator the person's own, takes the exported operations, and synchronises.</summary>
    /// <param name="device">Must have the person's signing key.</param>
    /// <param name="operations">Verified.</param>
    /// <param name="archiveKeys">The keys that open them. The person's other devices get these too.</param>
    public Task<ReplicaReport> ImportAsync(
        MessageDevice device,
        IReadOnlyList<Operation> operations,
        IReadOnlyList<ByteString> archiveKeys,
        CancellationToken cancellation) =>
        RunAsync(device, new Import(operations, archiveKeys), CompactionMode.WhenDue, cancellation);

    /// <summary>
    /// Copies the operations from the store of a key that this one has replaced, and takes its pending edits away from it.
    /// It calls no node, and skips a store of another chain.
    /// </summary>
    /// <param name="device">This key's store of messages, which has the archive keys.</param>
    public async Task InheritAsync(string formerPath, MessageDevice device, CancellationToken cancellation)
    {
        using var former = await OpenAsync(formerPath, clock, cancellation);
        var person = device.Person.ToString();
        var state = former.file.Read(sql => new ReplicaStore(sql).ReadState());
        if (state.Person.Length > 0 && (state.Person != person || state.Genesis != $"{device.Genesis.Hash}")) return;

        var reading = new ArchiveAccess(
            OwnKey: ByteString.Empty, device.ReadArchiveKeys(), Writers: new HashSet<PublicKey>(), HasSigningKey: false);
        var author = new LogAuthor(person, device.Options.Key, device.Genesis.ChainId, reading);
        BeginSession(author, device.Genesis.Hash).StoreVerified([.. former.ListOperations(person).Select(Operation.Decode)]);

        // A repeat must not bring back an edit that this key has since replaced.
        former.file.Transact(formerSql =>
        {
            var edits = new EntryTable(formerSql);
            file.Transact(sql => edits.ListPending().ForEach(new EntryTable(sql).Inherit));
            edits.ClearPending();
        });
    }

    /// <summary>Closes the store.</summary>
    public void Dispose() => file.Dispose();

    /// <summary>Binds the store to a person and a chain, unless it is already.</summary>
    internal ReplicaSession BeginSession(LogAuthor author, Hash256 genesis)
    {
        file.Transact(sql =>
        {
            var store = new ReplicaStore(sql);
            var state = store.ReadState();
            if (state.Person == author.Person && state.Genesis == genesis.ToString()) return;
            if (state.Person.Length > 0)
            {
                throw new VivimException(
                    "REPLICA_FOREIGN", $"{path} belongs to {state.Person} on the genesis {state.Genesis}: move it away");
            }

            state.Person = author.Person;
            state.Genesis = genesis.ToString();
            store.WriteState(state);
        });
        return new ReplicaSession(file, author, clock);
    }

    private List<SignedOperation> ListOperations(string person) => file.Read(sql =>
    {
        var table = new OperationTable(sql, person);
        List<SignedOperation> operations = [];
        var request = new GetChangesRequest();
        do
        {
            var page = table.ReadChanges(request);
            operations.AddRange(page.Operations);
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        return operations;
    });

    private async Task<ReplicaReport> RunAsync(
        MessageDevice device, Import? imported, CompactionMode mode, CancellationToken cancellation)
    {
        var options = device.Options;
        var claim = imported is null ? MailboxClaim.None : MailboxClaim.Move;
        var (access, mail) = await device.ShareArchiveAsync(claim, imported?.Keys ?? [], cancellation);
        var author = new LogAuthor(options.Person.ToString(), options.Key, options.Genesis.ChainId, access);
        var session = BeginSession(author, options.Genesis.Hash);
        if (imported is not null) session.StoreVerified(imported.Operations);
        try
        {
            var report = await session.RunAsync(options.Client.Sync(options.Key).ExchangeAsync, mode, cancellation);
            return report with { Warnings = mail.Warnings };
        }
        catch (CallRefusedException e)
        {
            throw new VivimException(e.Reason.Name, $"this device refuses the node's answer: {e.Message}", e);
        }
    }

    private sealed record Import(IReadOnlyList<Operation> Operations, IReadOnlyList<ByteString> Keys);
}
