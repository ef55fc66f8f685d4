namespace Vivim.Sync.Logs;

/// <summary>
/// The checkpoints in force. What one of them drops is dead for good, so concurrent ones need no order: they add up.
/// </summary>
public sealed class CheckpointSet
{
    private readonly List<Checkpoint> checkpoints;

    /// <summary>Takes the checkpoints of some operations, except those that a later one has taken over.</summary>
    public CheckpointSet(IEnumerable<Operation> operations)
    {
        var all = operations.Where(operation => operation.Checkpoint is not null).DistinctBy(one => one.Id).ToList();
        Operations = all.FindAll(operation => !all.Exists(other => other.Checkpoint!.Drops(operation.Head)));
        checkpoints = [.. Operations.Select(operation => operation.Checkpoint!)];
    }

    /// <summary>The operations that carry the checkpoints.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>Operations up to this clock are covered in every log.</summary>
    public ulong Floor => checkpoints.Select(checkpoint => checkpoint.Floor).DefaultIfEmpty().Max();

    /// <summary>The names of the listed logs.</summary>
    public IEnumerable<string> Logs => checkpoints.SelectMany(checkpoint => checkpoint.Ends.Keys).Distinct();

    /// <summary>The fingerprints of the operations that are dropped by name.</summary>
    public IEnumerable<ulong> Dropped => checkpoints.SelectMany(checkpoint => checkpoint.Dropped);

    /// <summary>Whether a checkpoint decides on an operation by that one's place.</summary>
    public bool Covers(OperationHead head) => checkpoints.Exists(checkpoint => checkpoint.Covers(head));

    /// <summary>Whether an operation must go.</summary>
    public bool Drops(OperationHead head) => checkpoints.Exists(checkpoint => checkpoint.Drops(head));

    /// <summary>Finds how far a log is covered. Both numbers are 0 if it is not listed.</summary>
    public LogEnd FindEnd(string log)
    {
        var ends = checkpoints.Select(checkpoint => checkpoint.Ends.GetValueOrDefault(log)).DefaultIfEmpty().ToList();
        return new LogEnd(ends.Max(end => end.Sequence), ends.Max(end => end.Clock));
    }

    /// <summary>Finds a log's last sequence before a gap.</summary>
    /// <param name="held">The replica's operations of that log.</param>
    public ulong FindComplete(string log, IEnumerable<OperationHead> held)
    {
        var sequences = held.Select(head => head.Sequence).ToHashSet();
        var complete = FindEnd(log).Sequence;
        while (sequences.Contains(complete + 1)) complete++;
        return complete;
    }

    /// <summary>Counts the kept operations that a replica lacks.</summary>
    public int CountMissing(IEnumerable<OperationHead> held) => checkpoints.SelectMany(checkpoint => checkpoint.Kept)
        .Except(held.Select(head => new KeptOperation(head.Log, head.Clock)))
        .Count(kept => !checkpoints.Exists(checkpoint => checkpoint.Drops(kept)));

    /// <summary>
    /// Whether a checkpoint drops an operation that its author may never have seen. That takes a fork, or a forgotten
    /// log: otherwise the covered log ends with one of the store's own operations, at or after that one.
    /// </summary>
    /// <param name="head">An operation that this store has written, and that no operator is known to have.</param>
    /// <param name="unsent">The clocks of all such operations.</param>
    public bool Overlooks(OperationHead head, IReadOnlySet<ulong> unsent) => checkpoints.Exists(checkpoint =>
    {
        var end = checkpoint.Ends.GetValueOrDefault(head.Log);
        return checkpoint.Drops(head) && !checkpoint.Names(head.Id) && !(end.Covers(head) && unsent.Contains(end.Clock));
    });
}
