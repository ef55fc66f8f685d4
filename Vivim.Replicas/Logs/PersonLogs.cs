using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Replicas.Logs;

/// <summary>What one person may store.</summary>
/// <param name="MaxLogs">Of those that go on beyond the checkpoints.</param>
internal sealed record LogQuota(long MaxBytes, int MaxLogs);

/// <summary>The answer to a caller's digest.</summary>
/// <param name="IsCallerNew">Whether <see cref="PersonLogs.NoteCaller"/> has something to record.</param>
internal sealed record Comparison(StateExchange State, bool IsCallerNew);

/// <summary>What a batch has done at the operator.</summary>
/// <param name="GrownBytes">Negative if checkpoints have freed more than the batch has brought.</param>
/// <param name="Checkpoints">The newly applied ones.</param>
/// <param name="DroppedBytes">The size of the operations that those have dropped.</param>
internal sealed record StoredChanges(ApplyChangesResponse Answer, long GrownBytes, int Checkpoints, long DroppedBytes);

/// <summary>The operator's rules for one person's logs. Each method may throw <see cref="CallRefusedException"/>.</summary>
/// <param name="sql">For a write, a transaction that excludes the person's other writes.</param>
internal sealed class PersonLogs(Sql sql, string person, LogQuota quota)
{
    /// <summary>Every upload reads them all. A device's next checkpoint takes over those that it has.</summary>
    private const int MaxCheckpoints = 4;

    /// <summary>A vector clock has the covered logs too, and must fit one message.</summary>
    private const int MaxListedLogs = 12_000;

    /// <summary>Comparing digests is frequent, and must seldom write.</summary>
    private const long CallerRefreshMs = 24 * 60 * 60 * 1_000;

    private readonly OperationTable table = new(sql, person);
    private readonly CallerTable callers = new(sql, person);

    /// <summary>Compares digests. Every device begins with that, so one that would miss a checkpoint ends here.</summary>
    public Comparison Compare(ByteString digest, SyncCaller caller)
    {
        var state = table.Compare(digest);
        var known = callers.List();
        if (!MayServe(digest, caller, known))
        {
            // A call without a digest only asks for the totals.
            if (digest.IsEmpty) return new Comparison(state, IsCallerNew: false);
            throw ErrorReason.SyncUnsupported.Because(
                "your synced logs are compacted, and this program is too old for that: upgrade it, and sync again. "
                + "Its unsent changes stay on the device until then");
        }

        if (caller.SupportsCheckpoints)
        {
            state.Compaction = new CompactionTerms { MaxBytes = (ulong)quota.MaxBytes, Callers = { known } };
        }

        var isKnown = known.Exists(one => one.Key == caller.Key
            && one.SupportsCheckpoints == caller.SupportsCheckpoints
            && caller.SeenMs - one.SeenMs < CallerRefreshMs);
        // Somebody who stores no logs here must not get a row by asking.
        return new Comparison(state, IsCallerNew: !isKnown && state.Count > 0);
    }

    /// <summary>Records whether a key supports checkpoints.</summary>
    /// <returns>False if a checkpoint or the account's deletion has come since the comparison.</returns>
    public bool NoteCaller(ByteString digest, SyncCaller caller)
    {
        if (table.ReadSummary().Count == 0 || !MayServe(digest, caller, callers.List())) return false;
        callers.Write(caller);
        return true;
    }

    /// <summary>Stores verified operations, and applies their checkpoints before it checks the quota.</summary>
    public StoredChanges Store(IReadOnlyList<Operation> operations)
    {
        var before = table.ReadSummary().Bytes;
        var stored = table.Add(operations);
        // A repeated one may be unapplied too, if an older release has stored it.
        var checkpoints = operations.Where(one => one.Checkpoint is not null && table.FindClock(one.Id) is not null)
            .ExceptBy(table.ListCheckpointIds(), one => one.Id)
            .ToList();
        if (checkpoints.Count > 0)
        {
            Require(checkpoints.Count, MaxCheckpoints, "checkpoints", "sync again");
            table.Compact(checkpoints);
            callers.Clear();
            Require(table.ListCheckpointIds().Count, MaxCheckpoints, "checkpoints", "sync again");
        }

        var after = table.ReadSummary().Bytes;
        if (after > before) Require(after, quota.MaxBytes, "bytes", Advise("sync.max-bytes"));
        if (stored.Added.Count > 0)
        {
            Require(table.CountOpenLogs(), quota.MaxLogs, "logs", Advise("sync.max-logs"));
            Require(table.ReadClock().Logs.Count, MaxListedLogs, "logs", "run 'vivim sync compact'");
        }

        var answer = new ApplyChangesResponse
        {
            Added = (uint)stored.Added.Count,
            Repeated = (uint)(operations.Count - stored.Added.Count),
            Early = (uint)stored.Early,
            State = table.Describe(),
        };
        var addedBytes = stored.Added.Sum(operation => operation.Head.Bytes);
        return new StoredChanges(answer, after - before, checkpoints.Count, before + addedBytes - after);
    }

    /// <summary>
    /// An older device ignores checkpoints, so it must hold nothing that they drop. That is so if its store is empty
    /// or equal to this one, and stays so until the next checkpoint clears its record.
    /// </summary>
    private bool MayServe(ByteString digest, SyncCaller caller, List<SyncCaller> known)
    {
        if (caller.SupportsCheckpoints) return true;
        var checkpoints = table.ReadCheckpoints().Operations;
        if (checkpoints.Count == 0) return true;
        if (checkpoints.Any(one => one.Message.Body.Length > Operation.MaxBodyBytes)) return false;
        return known.Exists(one => one.Key == caller.Key && !one.SupportsCheckpoints)
            || digest.Span.SequenceEqual(ReplicaSummary.Empty.Digest.ToArray())
            || digest == table.Describe().Digest;
    }

    private static string Advise(string setting) => $"run 'vivim sync compact', or ask the operator to raise {setting}";

    private static void Require(long used, long limit, string unit, string remedy)
    {
        if (used <= limit) return;
        throw ErrorReason.SyncQuotaExceeded.Because(
            $"a person may sync {limit} {unit} here: {remedy}", ErrorMetadata.OfLimit(limit, unit));
    }
}
