using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Compaction;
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

    /// <summary>Exchanges all changes, and compacts the logs if the mode or a full quota asks for it.</summary>
    public async Task<ReplicaReport> RunAsync(Exchange exchange, CompactionMode mode, CancellationToken cancellation)
    {
        var peer = new PeerSession(exchange);
        var reconciler = new Reconciler(this, peer);
        // New keys may open what has waited for them.
        StoreVerified([]);
        var isEqual = false;
        CompactionOutcome? compaction;
        try
        {
            isEqual = await ExchangeAsync(reconciler, cancellation);
            compaction = Compact(mode, reconciler, isEqual);
        }
        catch (VivimException e)
            when (e.Reason == ErrorReason.SyncQuotaExceeded.Name || e.Reason == ErrorReason.DiskFull.Name)
        {
            // All has been received by now. Only signed edits can free room, or move to another operator.
            SignPending();
            var isAsked = mode != CompactionMode.WhenDue;
            // The operator's total is everybody's, so it makes no compaction due.
            var isUrgent = !isAsked && e.Reason == ErrorReason.SyncQuotaExceeded.Name;
            compaction = Compact(isUrgent ? CompactionMode.Now : mode, reconciler, isEqual: false);
            if (compaction is null || (compaction.Obstacle != Obstacle.None && !isAsked)) throw;
        }

        if (compaction is { Obstacle: Obstacle.None }) isEqual = await ExchangeAsync(reconciler, cancellation);
        if (isEqual) database.Transact(NoteSynced);
        return new ReplicaReport(reconciler.Received, reconciler.Sent, peer.Rounds, isEqual, HasNewLog)
        {
            Compaction = compaction,
        };
    }

    public T Read<T>(Func<OperationTable, T> read) => database.Read(sql => read(new OperationTable(sql, author.Person)));

    public int Store(IReadOnlyList<SignedOperation> batch) =>
        StoreVerified(Batch.Verify(batch, author.Person, author.ChainId, clock.GetUtcNow()));

    /// <summary>Stores operations, and merges those that it can open, in one transaction.</summary>
    /// <returns>The number of new ones.</returns>
    public int StoreVerified(IReadOnlyList<Operation> operations) => Write(logs => logs.Add(operations));

    /// <summary>
    /// Only the signing key vouches for a former key's operations, and only for those that it could open.
    /// </summary>
    public bool MaySend(Operation operation) => author.Access.Writers.Contains(operation.Key)
        || (author.Access.HasSigningKey && database.Read(sql => new ReplicaStore(sql).IsOpened(operation.Id)));

    /// <inheritdoc cref="DeviceLogs.SignPending"/>
    public int SignPending() => Write(logs => logs.SignPending());

    /// <summary>Receives first, so that an old copy of a store notices it before it signs anything.</summary>
    private async Task<bool> ExchangeAsync(Reconciler reconciler, CancellationToken cancellation)
    {
        var isEqual = await ReconcileAsync(reconciler, cancellation);
        return SignPending() > 0 ? await ReconcileAsync(reconciler, cancellation) : isEqual;
    }

    private async Task<bool> ReconcileAsync(Reconciler reconciler, CancellationToken cancellation)
    {
        // Another process may sign more meanwhile.
        var offered = database.Read(sql => new ReplicaStore(sql).ReadState().Unsent);
        var isEqual = await reconciler.RunAsync(cancellation);
        if (offered.Count > 0) database.Transact(sql => NoteSent(sql, offered, isEqual));
        return isEqual;
    }

    private CompactionOutcome? Compact(CompactionMode mode, Reconciler reconciler, bool isEqual)
    {
        var standing = new OperatorStanding(reconciler.PeerMaxBytes, isEqual, reconciler.HasWithheld);
        return Write(logs => new Compactor(logs, clock.GetUtcNow()).Run(mode, standing));
    }

    private T Write<T>(Func<DeviceLogs, T> write)
    {
        T result = default!;
        var hasCompacted = false;
        database.Transact(sql =>
        {
            var logs = new DeviceLogs(sql, author, clock.GetUtcNow());
            result = write(logs);
            HasNewLog |= logs.HasNewLog;
            hasCompacted = logs.HasCompacted;
        });
        if (hasCompacted) EraseRemains();
        return result;
    }

    /// <summary>Dropped texts are still in the write-ahead log, and in the pages that 0.1 has freed.</summary>
    private void EraseRemains()
    {
        database.Execute("PRAGMA temp_store = MEMORY; VACUUM");
        database.Purge();
    }

    private static void NoteSent(Sql sql, IEnumerable<ulong> offered, bool isEqual)
    {
        var store = new ReplicaStore(sql);
        // The operator may have dropped them by a checkpoint that this device has yet to apply.
        if (!isEqual && store.ListUnappliedCheckpoints().Count > 0) return;
        var state = store.ReadState();
        var left = state.Unsent.Except(offered).ToList();
        state.Unsent.Clear();
        state.Unsent.AddRange(left);
        store.WriteState(state);
    }

    private void NoteSynced(Sql sql)
    {
        var store = new ReplicaStore(sql);
        var state = store.ReadState();
        state.SyncedMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        store.WriteState(state);
    }
}
