using System.Buffers.Binary;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;

namespace Vivim.Sync.Logs;

/// <summary>How far a log is covered. The clock tells a later fork from the operation that had its place.</summary>
public readonly record struct LogEnd(ulong Sequence, ulong Clock)
{
    /// <summary>Whether an operation of that log lies within.</summary>
    public bool Covers(OperationHead head) => head.Sequence <= Sequence && head.Clock <= Clock;
}

/// <summary>Names an operation in a checkpoint. Unlike its sequence, its clock differs from that of a fork.</summary>
public readonly record struct KeptOperation(string Log, ulong Clock);

/// <summary>A device's word on which operations can have no effect any more (docs/spec/sync.md#checkpoints).</summary>
public sealed class Checkpoint
{
    /// <summary>The document of the operations that carry one.</summary>
    public const string Document = "checkpoint";

    /// <summary>The largest body of such an operation, in bytes. It fits a batch.</summary>
    public const int MaxBodyBytes = 480 << 10;

    /// <summary>The most logs that one lists.</summary>
    public const int MaxLogs = 8_000;

    private const int LogNameSize = 16;

    private readonly Dictionary<string, LogEnd> ends = [];

    /// <summary>Ascending clocks by log. An operator reads them for every upload, which a hash set would make slow.</summary>
    private readonly Dictionary<string, ulong[]> kept = [];

    private readonly HashSet<ulong> dropped;

    private Checkpoint(SyncCheckpoint message)
    {
        Floor = message.Floor;
        Dropped = message.Dropped;
        dropped = [.. message.Dropped];
    }

    /// <summary>Operations up to this clock are covered in every log.</summary>
    public ulong Floor { get; }

    /// <summary>How far each listed log is covered.</summary>
    public IReadOnlyDictionary<string, LogEnd> Ends => ends;

    /// <summary>The covered operations that stay.</summary>
    public IEnumerable<KeptOperation> Kept =>
        kept.SelectMany(log => log.Value.Select(clock => new KeptOperation(log.Key, clock)));

    /// <summary>The fingerprints of further operations to drop, the newest first.</summary>
    public IReadOnlyList<ulong> Dropped { get; }

    /// <summary>Shortens an id for <see cref="Dropped"/>.</summary>
    public static ulong ToFingerprint(Hash256 id) => BinaryPrimitives.ReadUInt64BigEndian(id.Bytes);

    /// <summary>Validates a checkpoint. It covers only what is older than itself, so no two drop each other.</summary>
    /// <param name="clock">Of the operation that carries it.</param>
    /// <exception cref="MalformedException">The message says what is wrong.</exception>
    public static Checkpoint Parse(SyncCheckpoint message, ulong clock)
    {
        Require(message.Logs.Count <= MaxLogs, $"lists over {MaxLogs} logs");
        Require(message.Floor < clock, "has a floor that is not before itself");
        return Read(message, clock);
    }

    /// <summary>Reads a checkpoint of any size.</summary>
    internal static Checkpoint Read(SyncCheckpoint message, ulong clock)
    {
        var checkpoint = new Checkpoint(message);
        foreach (var log in message.Logs) checkpoint.AddLog(log, clock);
        return checkpoint;
    }

    /// <summary>Whether it decides on an operation by that one's place.</summary>
    public bool Covers(OperationHead head) => head.Clock <= Floor || ends.GetValueOrDefault(head.Log).Covers(head);

    /// <summary>Whether it names an operation in <see cref="Dropped"/>.</summary>
    public bool Names(Hash256 id) => dropped.Contains(ToFingerprint(id));

    /// <summary>Whether an operation must go.</summary>
    public bool Drops(OperationHead head) => Names(head.Id) || (Covers(head) && !Keeps(head.Log, head.Clock));

    /// <summary>Whether an operation that another checkpoint keeps must go.</summary>
    public bool Drops(KeptOperation operation) =>
        operation.Clock <= Math.Max(Floor, ends.GetValueOrDefault(operation.Log).Clock)
        && !Keeps(operation.Log, operation.Clock);

    private static void Require(bool isValid, string problem)
    {
        if (!isValid) throw new MalformedException($"its checkpoint {problem}");
    }

    private bool Keeps(string log, ulong clock) =>
        kept.TryGetValue(log, out var clocks) && Array.BinarySearch(clocks, clock) >= 0;

    private void AddLog(CoveredLog log, ulong clock)
    {
        var name = Convert.ToHexStringLower(log.Name.Span);
        Require(log.Name.Length == LogNameSize, "has a log's name of a wrong size");
        Require(log.Sequence <= Operation.MaxNumber && log.Clock < clock, "covers a log beyond itself");
        Require(ends.TryAdd(name, new LogEnd(log.Sequence, log.Clock)), "lists a log twice");
        var end = Math.Max(Floor, log.Clock);
        var clocks = new ulong[log.Kept.Count];
        var last = 0UL;
        foreach (var (i, step) in log.Kept.Index())
        {
            Require(step > 0 && step <= end - last, "keeps an operation twice, or one that it does not cover");
            last += step;
            clocks[i] = last;
        }

        kept.Add(name, clocks);
    }
}
