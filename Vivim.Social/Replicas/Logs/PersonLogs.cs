using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Social.Replicas.Logs;

/// <summary>What one person may store.</summary>
/// <param name="MaxLogs">Of those that go on beyond the checkpoints.</param>
internal sealed record LogQuota(long MaxBytes, int MaxLogs);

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

    private readonly OperationTable table = new(sql, person);

    /// <summary>Compares digests. Every device begins with that, so one that would miss a checkpoint ends here.</summary>
    public StateExchange Compare(ByteString digest, bool supportsCheckpoints)
    {
        // A call without a digest only asks for the totals.
        if (!supportsCheckpoints && !digest.IsEmpty && table.ListCheckpointIds().Count > 0)
        {
            throw ErrorReason.SyncUnsupported.Because(
                "your synced logs are compacted, and this program is too old for that: upgrade it to 0.2.0 or later, "
                + "and sync again. Its unsent changes stay on the device until then");
        }

        var state = table.Compare(digest);
        state.Compaction = new CompactionTerms { MaxBytes = (ulong)quota.MaxBytes };
        return state;
    }

    /// <summary>Stores verified operations, and applies their checkpoints before it checks the quota.</summary>
    public StoredChanges Store(IReadOnlyList<Operation> operations)
    {
        var before = table.ReadSummary().Bytes;
        var stored = table.Add(operations);
        // A repeated one may be unapplied too, if 0.1 has stored it.
        var checkpoints = operations.Where(one => one.Checkpoint is not null && table.FindClock(one.Id) is not null)
            .ExceptBy(table.ListCheckpointIds(), one => one.Id)
            .ToList();
        if (checkpoints.Count > 0)
        {
            Require(checkpoints.Count, MaxCheckpoints, "checkpoints", "sync again");
            table.Compact(checkpoints);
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

    private static string Advise(string setting) => $"run 'vivim sync compact', or ask the operator to raise {setting}";

    private static void Require(long used, long limit, string unit, string remedy)
    {
        if (used <= limit) return;
        throw ErrorReason.SyncQuotaExceeded.Because(
            $"a person may sync {limit} {unit} here: {remedy}", ErrorMetadata.OfLimit(limit, unit));
    }
}
