using Google.Protobuf;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Social.Replicas.Logs;

/// <summary>A person who calls for their own logs.</summary>
/// <param name="HasSigningKey">False for a device.</param>
/// <param name="Origin">Whose turn a read of the chain takes.</param>
public sealed record LogOwner(Did Person, bool HasSigningKey, string Origin);

/// <summary>
/// The operator's replica of each person's logs. sync.proto documents the calls, which throw
/// <see cref="CallRefusedException"/>. A set needs no order, so any node writes it without an entity. Thread-safe.
/// </summary>
public sealed class OperatorReplicas
{
    private const int PurgeAttempts = 5;

    private static readonly TimeSpan PurgePause = TimeSpan.FromMilliseconds(100);

    private readonly TableStore store;
    private readonly LogScanner scanner;
    private readonly IChain chain;
    private readonly DiskReserve? disk;
    private readonly LogQuota quota;
    private readonly CompactionGate gate;
    private readonly CompactionMeter meter;
    private readonly TimeProvider clock;

    /// <param name="disk">Null if the logs are in PostgreSQL.</param>
    internal OperatorReplicas(
        TableStore store,
        LogScanner scanner,
        IChain chain,
        DiskReserve? disk,
        LogQuota quota,
        CompactionGate gate,
        CompactionMeter meter,
        TimeProvider clock)
    {
        this.store = store;
        this.scanner = scanner;
        this.chain = chain;
        this.disk = disk;
        this.quota = quota;
        this.gate = gate;
        this.meter = meter;
        this.clock = clock;
    }

    /// <summary>Who may store logs here.</summary>
    public required IResidents Residents { get; init; }

    /// <summary>What all of them may store together.</summary>
    public required TotalQuota Total { get; init; }

    /// <summary>Tells a person's open devices that an operation is stored, so that they need not poll for read marks.</summary>
    public required Action<Did> SignalChange { get; init; }

    /// <summary>Compares digests.</summary>
    public Task<StateExchange> ExchangeState(
        LogOwner owner, ExchangeStateRequest request, CancellationToken cancellation) =>
        Compare(owner, request.Digest, request.SupportsCheckpoints, cancellation);

    /// <summary>Reads a page of the operations that a vector clock does not cover.</summary>
    public Task<ChangeSet> GetChanges(LogOwner owner, GetChangesRequest request, CancellationToken cancellation) =>
        Read(owner, table => table.ReadChanges(request), cancellation);

    /// <summary>Stores a batch durably, or nothing of it.</summary>
    public Task<ApplyChangesResponse> ApplyChanges(LogOwner owner, ChangeSet changes, CancellationToken cancellation) =>
        Store(owner, Verify(owner, changes.Operations), cancellation);

    /// <summary>Decides conflicts, and lists the forks.</summary>
    public Task<ResolveConflictsResponse> ResolveConflicts(
        LogOwner owner, ResolveConflictsRequest request, CancellationToken cancellation) =>
        scanner.Resolve(owner.Person, request, cancellation);

    /// <summary>Stores a peer's operations of one document, and reads a page of all of them.</summary>
    public async Task<CrdtState> MergeCrdt(LogOwner owner, MergeCrdtRequest request, CancellationToken cancellation)
    {
        if (!Operation.IsDocumentName(request.Document))
        {
            throw ErrorReason.InvalidArgument.Because("document must be a name such as drafts");
        }

        var operations = Verify(owner, request.PeerState?.Operations ?? []);
        if (operations.Find(operation => operation.Body.Document != request.Document) is { } other)
        {
            throw ErrorReason.OperationInvalid.Because(
                $"an operation is of {other.Body.Document}, not of {request.Document}");
        }

        if (operations.Count > 0) await Store(owner, operations, cancellation);
        var all = new GetChangesRequest { PageToken = request.PageToken };
        var page = await Read(owner, table => table.ReadChanges(all, request.Document), cancellation);
        return new CrdtState { Operations = { page.Operations }, NextPageToken = page.NextPageToken };
    }

    /// <summary>Answers one of the five messages.</summary>
    public async Task<SyncPacket> Exchange(LogOwner owner, SyncPacket message, CancellationToken cancellation)
    {
        SyncMessages.RequireSupported(message);
        if (message.Have is { } have) return await scanner.AnswerHave(owner.Person, have, cancellation);
        if (message.Head is { } head)
        {
            return SyncMessages.Head(await Compare(owner, head.Digest, head.SupportsCheckpoints, cancellation));
        }

        return message.Object is { } sent
            ? SyncMessages.Head((await ApplyChanges(owner, sent.Changes ?? new ChangeSet(), cancellation)).State)
            : await Read(owner, table => table.Answer(message), cancellation);
    }

    private static bool HasCheckpoint(List<Operation> operations) => operations.Exists(one => one.Checkpoint is not null);

    private Task<T> Read<T>(LogOwner owner, Func<OperationTable, T> read, CancellationToken cancellation) =>
        store.Read(sql => read(new OperationTable(sql, owner.Person.ToString())), cancellation);

    private List<Operation> Verify(LogOwner owner, IReadOnlyList<SignedOperation> batch) =>
        Batch.Verify(batch, owner.Person.ToString(), chain.Genesis.ChainId, clock.GetUtcNow());

    private async Task<StateExchange> Compare(
        LogOwner owner, ByteString digest, bool supportsCheckpoints, CancellationToken cancellation)
    {
        var state = await store.Read(sql => OpenLogs(sql, owner).Compare(digest, supportsCheckpoints), cancellation);
        // A device of 0.2.0 does not compact while another of the person's keys is missing from this list.
        state.Compaction.Callers.AddRange(
            from key in await ListPresentKeys(owner, cancellation)
            select new SyncCaller { Key = $"{Did.OfKey(key)}", SupportsCheckpoints = true });
        return state;
    }

    private async Task<ApplyChangesResponse> Store(
        LogOwner owner, List<Operation> operations, CancellationToken cancellation)
    {
        StoredChanges stored;
        try
        {
            stored = await Commit(owner, operations, cancellation);
        }
        catch (Exception e) when (e is not OperationCanceledException && HasCheckpoint(operations))
        {
            meter.CountFailure();
            throw;
        }

        if (stored.Answer.Added > 0) SignalChange(owner.Person);
        if (stored.Checkpoints > 0)
        {
            meter.Count(stored);
            await Purge();
        }

        return stored.Answer;
    }

    private async Task<StoredChanges> Commit(LogOwner owner, List<Operation> operations, CancellationToken cancellation)
    {
        await Residents.Require(owner.Person, cancellation);
        if (!owner.HasSigningKey) await RequirePresentKeys(owner, operations, cancellation);
        return HasCheckpoint(operations)
            ? await gate.Run(() => Write(owner, StoreWithinTotal, cancellation), cancellation)
            : await Write(owner, StoreWithinTotal, cancellation);

        StoredChanges StoreWithinTotal(PersonLogs logs)
        {
            var stored = logs.Store(operations);
            // What frees room must get through to a full node.
            if (stored.GrownBytes > 0)
            {
                disk?.RequireRoomForChange(stored.GrownBytes);
                Total.RequireRoom(stored.GrownBytes);
            }

            Total.Add(stored.GrownBytes);
            return stored;
        }
    }

    /// <summary>Empties the write-ahead log of the dropped texts. After a long read, later writes overwrite them.</summary>
    private async Task Purge()
    {
        for (var attempt = 0; attempt < PurgeAttempts; attempt++)
        {
            if (await store.Run(store.Writer.TryPurge, CancellationToken.None)) return;
            await Task.Delay(PurgePause, clock);
        }
    }

    private Task<T> Write<T>(LogOwner owner, Func<PersonLogs, T> write, CancellationToken cancellation) => store.Write(
        sql =>
        {
            store.Writer.Exclude(sql, $"sync {owner.Person}");
            return write(OpenLogs(sql, owner));
        },
        cancellation);

    private PersonLogs OpenLogs(Sql sql, LogOwner owner) => new(sql, owner.Person.ToString(), quota);

    /// <summary>Lists the keys that may write a person's logs now.</summary>
    private async Task<HashSet<PublicKey>> ListPresentKeys(LogOwner owner, CancellationToken cancellation)
    {
        var (identity, height, _) = await chain.Identities.Find(owner.Origin, owner.Person, prove: false, cancellation);
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var keys = identity.Devices
            .Where(device => device is { UsesMessages: true, IsAgent: false } && device.IsValidAt(height + 1, nowMs))
            .Select(device => device.Key)
            .ToHashSet();
        if (identity.Record is { } record) keys.Add(record.SigningKey);
        return keys;
    }

    /// <summary>The state has no former keys. Their logs must still move, so the signing key vouches for them.</summary>
    private async Task RequirePresentKeys(LogOwner owner, List<Operation> operations, CancellationToken cancellation)
    {
        var keys = await ListPresentKeys(owner, cancellation);
        if (operations.Find(operation => !keys.Contains(operation.Key)) is { } other)
        {
            throw ErrorReason.SignerNotAuthorized.Because(
                $"{other.Body.Key} is no message key of {owner.Person}: only the signing key may upload its operations");
        }
    }
}
