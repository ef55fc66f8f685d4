using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Sync.Logs;

namespace Vivim.Sync.Sessions;

/// <summary>The initiator's own replica.</summary>
public interface ILocalReplica
{
    /// <summary>Reads its operations.</summary>
    T Read<T>(Func<OperationTable, T> read);

    /// <summary>Verifies a batch, and stores all of it durably or none.</summary>
    /// <returns>The number of new operations.</returns>
    int Store(IReadOnlyList<SignedOperation> batch);

    /// <summary>Whether the peer may get an operation from this replica.</summary>
    bool MaySend(Operation operation);
}

/// <summary>Makes a replica and a peer equal: by digest, then by vector clock, and then by ranges.</summary>
public sealed class Reconciler(ILocalReplica replica, PeerSession peer)
{
    /// <summary>Other devices may write meanwhile, so one pass need not end with equal digests.</summary>
    private const int MaxPasses = 8;

    private const int MaxDifferencesPerPass = 100_000;

    private readonly HashSet<Hash256> seen = [];
    private readonly HashSet<Hash256> sent = [];

    /// <summary>The new operations that the replica has got.</summary>
    public int Received { get; private set; }

    /// <summary>The operations that the peer has been sent.</summary>
    public int Sent => sent.Count;

    /// <summary>Whether the last run has kept back a change that the peer lacks.</summary>
    public bool HasWithheld { get; private set; }

    /// <summary>The most bytes that the peer stores for the person, as it has last said.</summary>
    public ulong PeerMaxBytes { get; private set; }

    /// <summary>Transfers all differences. What was stored before a failure stays.</summary>
    /// <returns>False if the digests still differ, because one side keeps operations back.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellation)
    {
        HasWithheld = false;
        var difference = await CompareAsync(cancellation);
        for (var pass = 0; pass < MaxPasses && difference is not null; pass++)
        {
            var before = Received + Sent;
            var clock = difference.Clock ?? new VectorClock();
            await PullAsync(clock, cancellation);
            await PushAsync(clock, cancellation);
            if (await CompareAsync(cancellation) is null) return true;
            // Only ranges tell exactly what the peer lacks.
            HasWithheld = false;
            await ReconcileRangesAsync(cancellation);
            difference = await CompareAsync(cancellation);
            if (Received + Sent == before) break;
        }

        return difference is null;
    }

    private static Hash256 IdOf(SignedOperation operation) => Hash256.Of(operation.Body.Span);

    /// <returns>The peer's state, or null if the digests are equal.</returns>
    private async Task<StateExchange?> CompareAsync(CancellationToken cancellation)
    {
        var own = replica.Read(table => table.Describe());
        own.SupportsCheckpoints = true;
        var theirs = (await peer.AskAsync(SyncMessages.Head(own), cancellation)).Head;
        PeerMaxBytes = theirs.Compaction?.MaxBytes ?? 0;
        return theirs.Digest == own.Digest ? null : theirs;
    }

    private async Task PullAsync(VectorClock theirs, CancellationToken cancellation)
    {
        // Other logs would only make the request larger.
        var own = replica.Read(table => table.ReadClock()).Logs.Where(log => theirs.Logs.ContainsKey(log.Key))
            .ToDictionary();
        if (theirs.Logs.All(log => log.Value <= own.GetValueOrDefault(log.Key))) return;

        var since = new VectorClock { Logs = { own } };
        var token = "";
        do
        {
            var want = SyncMessages.Want(new GetChangesRequest { Since = since, PageToken = token });
            token = (await FetchAsync(want, cancellation)).NextPageToken;
        }
        while (token.Length > 0);
    }

    private async Task PushAsync(VectorClock theirs, CancellationToken cancellation)
    {
        var checkpoints = replica.Read(table => table.ReadCheckpoints()).Operations;
        // Checkpoints go first, because they make room for the rest.
        foreach (var checkpoint in checkpoints.Where(one => one.Body.Sequence > theirs.Logs.GetValueOrDefault(one.Log)))
        {
            await SendAsync(new ChangeSet { Operations = { checkpoint.Message } }, cancellation);
        }

        var request = new GetChangesRequest { Since = theirs };
        do
        {
            var page = replica.Read(table => table.ReadChanges(request));
            await SendAsync(page, cancellation);
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
    }

    private async Task ReconcileRangesAsync(CancellationToken cancellation)
    {
        var set = replica.Read(table => table.ReadRangeSet());
        var found = await peer.FindDifferencesAsync(set, MaxDifferencesPerPass, cancellation);
        await TransferAsync(found.Need, ids => FetchAsync(SyncMessages.Get(ids), cancellation));
        await TransferAsync(found.Have.Select(item => item.Id), async ids =>
        {
            var page = replica.Read(table => table.ReadByIds(ids));
            await SendAsync(page, cancellation);
            return page;
        });
    }

    /// <summary>A page may hold fewer operations than were asked for, so each chunk is repeated while it shrinks.</summary>
    private static async Task TransferAsync(IEnumerable<Hash256> ids, Func<HashSet<Hash256>, Task<ChangeSet>> transfer)
    {
        foreach (var chunk in ids.Chunk(Batch.MaxCount))
        {
            var left = chunk.ToHashSet();
            for (var before = int.MaxValue; left.Count > 0 && left.Count < before;)
            {
                before = left.Count;
                var page = await transfer(left);
                left.ExceptWith(page.Operations.Select(IdOf));
            }
        }
    }

    private async Task<ChangeSet> FetchAsync(SyncPacket request, CancellationToken cancellation)
    {
        var page = (await peer.AskAsync(request, cancellation)).Object.Changes ?? new ChangeSet();
        Received += replica.Store(page.Operations);
        var before = seen.Count;
        seen.UnionWith(page.Operations.Select(IdOf));
        peer.NoteProgress(seen.Count > before);
        return page;
    }

    /// <summary>Sends each operation once, also to a peer that keeps asking for it.</summary>
    private async Task SendAsync(ChangeSet page, CancellationToken cancellation)
    {
        var byPermission = page.Operations.Select(Operation.Decode)
            .Where(operation => !seen.Contains(operation.Id) && !sent.Contains(operation.Id))
            .ToLookup(replica.MaySend);
        HasWithheld |= byPermission[false].Any(operation => operation.Checkpoint is null);
        var batch = new ChangeSet { Operations = { byPermission[true].Select(operation => operation.Message) } };
        if (batch.Operations.Count == 0) return;
        await peer.AskAsync(SyncMessages.Object(batch), cancellation);
        sent.UnionWith(byPermission[true].Select(operation => operation.Id));
    }
}
