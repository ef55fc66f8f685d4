using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Sync.Logs;

namespace Vivim.Sync.Compaction;

/// <summary>What an operation does, as far as compaction must know. It has no value, so that many fit in memory.</summary>
/// <param name="Entry">The document, the name and the item.</param>
public sealed record Effect(
    (string Document, string Name, string Item) Entry, bool IsRemoval, IReadOnlyList<Hash256> Replaces);

/// <summary>An operation that a device holds.</summary>
/// <param name="Effect">Null if the device cannot open it.</param>
public sealed record HeldOperation(OperationHead Head, Effect? Effect);

/// <summary>A checkpoint that is not signed yet.</summary>
/// <param name="Kept">The held operations that stay.</param>
public sealed record CheckpointPlan(SyncCheckpoint Message, IReadOnlyList<OperationHead> Kept);

/// <summary>Decides what a new checkpoint covers and keeps. The web app's plan.ts must give the same bytes.</summary>
public static class CheckpointCore
{
    /// <summary>Beyond these, the floor stands for logs that have nothing to keep.</summary>
    private const int MaxIdleLogs = 1_000;

    /// <summary>Older names give way. Their operations have had that long to turn up.</summary>
    private const int MaxInheritedNames = 2_000;

    /// <summary>Plans a checkpoint that takes over the previous ones.</summary>
    /// <param name="operations">In causal order.</param>
    /// <param name="ownLog">The log that the checkpoint will be in.</param>
    public static CheckpointPlan Plan(CheckpointSet previous, IEnumerable<HeldOperation> operations, string ownLog)
    {
        var held = operations.Where(operation => !previous.Drops(operation.Head)).ToList();
        var logs = held.Select(operation => operation.Head).ToLookup(head => head.Log);
        var ends = previous.Logs.Union(logs.Select(log => log.Key))
            .ToDictionary(log => log, log => FindEnd(previous, log, logs[log]));
        var dead = FindDead(held, head => ends[head.Log].Covers(head) || head.Clock <= previous.Floor);
        var kept = held.Select(operation => operation.Head).Where(head => !dead.Contains(head.Id)).ToList();
        var keptByLog = kept.ToLookup(head => head.Log);

        var forgotten = ends.Where(log => log.Key != ownLog && !keptByLog.Contains(log.Key))
            .OrderByDescending(log => log.Value.Clock).ThenBy(log => log.Key, StringComparer.Ordinal)
            .Skip(MaxIdleLogs)
            .ToDictionary();
        var floor = forgotten.Values.Select(end => end.Clock).Append(previous.Floor).Max();
        var message = new SyncCheckpoint { Floor = floor };
        foreach (var log in ends.Keys.Except(forgotten.Keys).Order(StringComparer.Ordinal))
        {
            var listed = ListLog(log, ends[log], floor, keptByLog[log]);
            if (listed.Sequence > 0 || listed.Kept.Count > 0) message.Logs.Add(listed);
        }

        var names = ListNames(previous, held, dead, Checkpoint.Read(message, ulong.MaxValue));
        message.Dropped.AddRange(names.Union(previous.Dropped.Take(MaxInheritedNames)));
        return new CheckpointPlan(message, kept);
    }

    /// <summary>Whether an opened operation replaces an unopened one. What that one replaces would then live again.</summary>
    public static bool HidesReplacements(IReadOnlyList<HeldOperation> held) => held
        .Where(operation => operation.Effect is null).Select(operation => operation.Head.Id)
        .Intersect(held.SelectMany(operation => operation.Effect?.Replaces ?? []))
        .Any();

    /// <summary>Only what lies before a gap is covered, since the device does not know what the gap holds.</summary>
    private static LogEnd FindEnd(CheckpointSet previous, string log, IEnumerable<OperationHead> held)
    {
        var heads = held.ToList();
        var complete = previous.FindComplete(log, heads);
        var clocks = heads.Where(head => head.Sequence <= complete).Select(head => head.Clock);
        return new LogEnd(complete, clocks.Append(previous.FindEnd(log).Clock).Max());
    }

    /// <summary>Finds what is replaced, the former checkpoints, and the removals that are in no conflict.</summary>
    private static HashSet<Hash256> FindDead(List<HeldOperation> held, Func<OperationHead, bool> isCovered)
    {
        var dead = held.SelectMany(operation => operation.Effect?.Replaces ?? []).ToHashSet();
        var live = held.FindAll(operation => operation.Effect is not null && !dead.Contains(operation.Head.Id));
        foreach (var entry in live.GroupBy(operation => operation.Effect!.Entry))
        {
            if (!entry.All(operation => operation.Effect!.IsRemoval)) continue;
            dead.UnionWith(entry.Select(operation => operation.Head).Where(isCovered).Select(head => head.Id));
        }

        return dead;
    }

    private static CoveredLog ListLog(string log, LogEnd end, ulong floor, IEnumerable<OperationHead> kept)
    {
        var clocks = kept.Where(head => end.Covers(head) || head.Clock <= floor).Select(head => head.Clock)
            .Distinct().Order().ToList();
        return new CoveredLog
        {
            Name = ByteString.CopyFrom(Convert.FromHexString(log)),
            Sequence = end.Sequence,
            Clock = end.Clock,
            Kept = { clocks.Select((clock, i) => i == 0 ? clock : clock - clocks[i - 1]) },
        };
    }

    /// <summary>
    /// Names the dead operations that their place does not drop, and the replaced ones that this device has never seen.
    /// Either would live again once its successor is gone.
    /// </summary>
    private static IEnumerable<ulong> ListNames(
        CheckpointSet previous, List<HeldOperation> held, HashSet<Hash256> dead, Checkpoint byPosition)
    {
        var heads = held.ConvertAll(operation => operation.Head);
        var spared = heads.Where(head => dead.Contains(head.Id) && !byPosition.Drops(head)).Select(head => head.Id);
        // What a covered operation replaces, its checkpoint has dropped already.
        var unseen = held.Where(operation => !previous.Covers(operation.Head))
            .SelectMany(operation => operation.Effect?.Replaces ?? [])
            .Except(heads.Select(head => head.Id));
        return spared.Concat(unseen).Select(Checkpoint.ToFingerprint);
    }
}
