using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Sync.Documents;
using Vivim.Sync.Logs;

namespace Vivim.Sync.Sessions;

/// <summary>What a replica answers without changing. Each method may throw <see cref="CallRefusedException"/>.</summary>
public static class ReplicaAnswers
{
    /// <summary>Describes the replica without a vector clock.</summary>
    public static StateExchange Describe(this OperationTable table)
    {
        var summary = table.ReadSummary();
        return SyncMessages.DescribeSet(summary.Digest, summary.Count);
    }

    /// <summary>Describes the replica, with its vector clock if a peer's digest is another.</summary>
    public static StateExchange Compare(this OperationTable table, ByteString digest)
    {
        var state = table.Describe();
        if (state.Digest != digest) state.Clock = table.ReadClock();
        return state;
    }

    /// <summary>Answers any message but <c>object</c>, whose operations the caller must check and store.</summary>
    public static SyncPacket Answer(this OperationTable table, SyncPacket message) => message switch
    {
        { Head: { } head } => SyncMessages.Head(table.Compare(head.Digest)),
        { Have: { } have } => SyncMessages.AnswerHave(table.ReadRangeSet(), have),
        { Want: { } want } => SyncMessages.Object(table.ReadChanges(want)),
        { Get: { } get } => SyncMessages.Object(table.ReadByIds(SyncMessages.ParseIds(get, Batch.MaxCount))),
        _ => throw new ArgumentException($"{message.TypeCase} is no question", nameof(message)),
    };

    /// <summary>Decides conflicts by the operations' clocks, without reading them, and lists the forks.</summary>
    public static ResolveConflictsResponse Resolve(this OperationTable table, ResolveConflictsRequest request)
    {
        if (request.Conflicts.Any(conflict => conflict.Candidates.Count == 0)
            || request.Conflicts.Sum(conflict => conflict.Candidates.Count) > Batch.MaxCount)
        {
            throw ErrorReason.InvalidArgument.Because(
                $"each conflict needs a candidate, and all together have at most {Batch.MaxCount}");
        }

        return new ResolveConflictsResponse
        {
            Resolutions = { request.Conflicts.Select(conflict => ResolveOne(table, conflict)) },
            Forks = { table.ListForks() },
        };
    }

    private static Resolution ResolveOne(OperationTable table, Conflict conflict)
    {
        var outcome = ConflictCore.Resolve(conflict.Candidates.Select(ToWrite).DistinctBy(write => write.Id));
        return new Resolution
        {
            Winner = SyncMessages.ToCid(outcome.Winner.Id),
            Losers = { outcome.Losers.Select(loser => SyncMessages.ToCid(loser.Id)) },
            Rule = outcome.Rule,
        };

        Write ToWrite(ConflictCandidate candidate)
        {
            var id = SyncMessages.ParseCid(candidate.Cid);
            var clock = table.FindClock(id)
                ?? throw ErrorReason.InvalidArgument.Because($"this replica lacks {candidate.Cid}: apply it first");
            return new Write(id, clock, candidate.IsRemoval ? null : "");
        }
    }
}
