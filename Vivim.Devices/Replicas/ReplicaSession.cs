using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.V1;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Documents;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Devices.Replicas;

/// <summary>Who writes a replica's own log, and with which keys.</summary>
/// <param name="Person">A did:vivim.</param>
internal sealed record LogAuthor(string Person, SigningKey Key, string ChainId, ArchiveAccess Access);

/// <summary>One synchronisation of a device's replica (docs/spec/sync.md#a-device).</summary>
internal sealed class ReplicaSession(SqlDatabase database, LogAuthor author, TimeProvider clock) : ILocalReplica
{
    /// <summary>Whether the store has turned out to be an old copy, and has begun a new log.</summary>
    public bool HasNewLog { get; private set; }

    /// <summary>Receives first, so that an old copy of a store notices it before it signs anything.</summary>
    public async Task<ReplicaReport> RunAsync(Exchange exchange, CancellationToken cancellation)
    {
        var peer = new PeerSession(exchange);
        var reconciler = new Reconciler(this, peer);
        database.Transact(OpenAll);
        var isEqual = await reconciler.RunAsync(cancellation);
        if (SignPending() > 0) isEqual = await reconciler.RunAsync(cancellation);
        if (isEqual) database.Transact(NoteSynced);
        return new ReplicaReport(reconciler.Received, reconciler.Sent, peer.Rounds, isEqual, HasNewLog);
    }

    public T Read<T>(Func<OperationTable, T> read) => database.Read(sql => read(new OperationTable(sql, author.Person)));

    public int Store(IReadOnlyList<SignedOperation> batch) =>
        StoreVerified(Batch.Verify(batch, author.Person, author.ChainId, clock.GetUtcNow()));

    /// <summary>Stores operations, and merges those that it can open, in one transaction.</summary>
    /// <returns>The number of new ones.</returns>
    public int StoreVerified(IReadOnlyList<Operation> operations)
    {
        var added = 0;
        database.Transact(sql => added = Add(sql, operations));
        return added;
    }

    /// <summary>
    /// Only the signing key vouches for a former key's operations, and only for those that it could open.
    /// </summary>
    public bool MaySend(Operation operation) => author.Access.Writers.Contains(operation.Key)
        || (author.Access.HasSigningKey && database.Read(sql => new ReplicaStore(sql).IsOpened(operation.Id)));

    /// <summary>Turns the pending edits into operations of the own log.</summary>
    /// <returns>Their number.</returns>
    public int SignPending()
    {
        var count = 0;
        database.Transact(sql =>
        {
            var store = new ReplicaStore(sql);
            var entries = new EntryTable(sql);
            var table = new OperationTable(sql, author.Person);
            var state = store.ReadState();
            RenewLogIfCopied(state, table);
            var signed = entries.ListPending().ConvertAll(edit => Sign(edit, state, table));
            count = Add(sql, signed);
            entries.ClearPending();
            store.WriteState(state);
        });
        return count;
    }

    private void RenewLogIfCopied(ReplicaState state, OperationTable table)
    {
        if (!state.Salt.IsEmpty)
        {
            if (table.CountInLog(Operation.NameLog(author.Key.PublicKey, state.Salt)) == (long)state.Sequence) return;
            HasNewLog = true;
        }

        state.Salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(Operation.SaltSize));
        state.Sequence = 0;
    }

    /// <summary>Moves the state on to the new operation.</summary>
    private Operation Sign(PendingEdit edit, ReplicaState state, OperationTable table)
    {
        var predecessors = edit.Change.Replaces.Select(id => table.FindClock(new Hash256(id.Span)) ?? 0)
            .Append(state.Clock);
        // The device's clock may have been corrected since the edit, and no replica takes an operation from the future.
        var edited = Math.Min(edit.Clock, Operation.ToClock(clock.GetUtcNow()));
        state.Clock = Math.Max(edited, predecessors.Max() + 1);
        state.Sequence++;
        var body = new OperationBody
        {
            Person = author.Person,
            Key = Did.OfKey(author.Key.PublicKey).ToString(),
            Salt = state.Salt,
            Sequence = state.Sequence,
            Clock = state.Clock,
            Document = edit.Document,
        };
        ChangeCipher.Encrypt(body, edit.Change, author.Access.OwnKey);
        return Operation.Sign(body, author.Key, author.ChainId);
    }

    private int Add(Sql sql, IEnumerable<Operation> operations)
    {
        var added = new OperationTable(sql, author.Person).Add(operations).Added;
        new ReplicaStore(sql).AddUnopened(added);
        OpenAll(sql);
        return added.Count;
    }

    private void OpenAll(Sql sql)
    {
        var store = new ReplicaStore(sql);
        foreach (var key in author.Access.Keys)
        {
            while (store.ListUnopened(Aead.Identify(key.Span)) is { Count: > 0 } ids) Open(sql, ids, key);
        }
    }

    private void Open(Sql sql, List<Hash256> ids, ByteString key)
    {
        var store = new ReplicaStore(sql);
        var table = new OperationTable(sql, author.Person);
        List<(EntryKey Key, Register State)> opened = [];
        foreach (var id in ids)
        {
            try
            {
                var body = table.Find(id)?.Body ?? throw new MalformedException("the operation is missing");
                var change = ChangeCipher.Decrypt(body, key);
                var write = new Write(id, body.Clock, change.HasValue ? change.Value : null);
                var state = Register.Of(write, change.Replaces.Select(replaced => new Hash256(replaced.Span)));
                opened.Add((new EntryKey(body.Document, change.Name, change.Item), state));
                store.MarkOpened(id);
            }
            catch (MalformedException)
            {
                store.MarkInvalid(id);
            }
        }

        var entries = new EntryTable(sql);
        foreach (var entry in opened.GroupBy(one => one.Key, one => one.State)) entries.Merge(entry.Key, entry);
    }

    private void NoteSynced(Sql sql)
    {
        var store = new ReplicaStore(sql);
        var state = store.ReadState();
        state.SyncedMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        store.WriteState(state);
    }
}
