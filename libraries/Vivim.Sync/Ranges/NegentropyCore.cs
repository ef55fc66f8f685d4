using Vivim.Protocol;
using Vivim.Protocol.Encoding;

namespace Vivim.Sync.Ranges;

/// <summary>What the initiator of a reconciliation has learnt so far.</summary>
public sealed class Differences
{
    /// <summary>The initiator's items that the peer lacks.</summary>
    public HashSet<RangeItem> Have { get; } = [];

    /// <summary>The ids of the peer's items that the initiator lacks.</summary>
    public HashSet<Hash256> Need { get; } = [];

    /// <summary>The size of both together.</summary>
    public int Count => Have.Count + Need.Count;
}

/// <summary>
/// Range-based set reconciliation, in the wire format of negentropy V1. Each side splits the ranges whose fingerprints
/// differ, until they are small enough to list. Neither keeps a state between frames.
/// </summary>
public static class NegentropyCore
{
    /// <summary>The largest frame that is read, in bytes.</summary>
    public const int MaxFrameBytes = 128 << 10;

    /// <summary>A frame of this size ends with one fingerprint for all that is left.</summary>
    private const int FullFrameBytes = 60_000;

    private const int Fanout = 16;

    /// <summary>Builds the initiator's first frame.</summary>
    public static byte[] Initiate(RangeSet set)
    {
        var writer = new FrameWriter(set);
        Split(set, 0, set.Count, Bound.Infinity, writer);
        return writer.ToArray();
    }

    /// <summary>
    /// Answers an initiator's frame. A frame of another version gets only our version, as the format asks.
    /// </summary>
    /// <exception cref="MalformedException">The frame is invalid.</exception>
    public static byte[] Answer(RangeSet set, ReadOnlySpan<byte> frame) =>
        frame is [>= 0x60 and <= 0x6F and not FrameWriter.Version, ..]
            ? [FrameWriter.Version]
            : Reconcile(set, frame, found: null).ToArray();

    /// <summary>Reads an answer, and adds what it shows to the differences.</summary>
    /// <returns>The initiator's next frame, or null if all differences are found.</returns>
    /// <exception cref="MalformedException">The frame is invalid.</exception>
    public static byte[]? Continue(RangeSet set, ReadOnlySpan<byte> frame, Differences found) =>
        Reconcile(set, frame, found) is { IsEmpty: false } writer ? writer.ToArray() : null;

    /// <param name="found">Null for the responder, who answers a list with its own.</param>
    private static FrameWriter Reconcile(RangeSet set, ReadOnlySpan<byte> frame, Differences? found)
    {
        if (frame is not [FrameWriter.Version, ..]) throw new MalformedException("the frame is not of negentropy V1");
        if (frame.Length > MaxFrameBytes) throw new MalformedException($"a frame has at most {MaxFrameBytes} bytes");
        var reader = new FrameReader(frame[1..]);
        var writer = new FrameWriter(set);
        var lower = 0;
        while (!reader.IsAtEnd && writer.Length < FullFrameBytes)
        {
            var bound = reader.ReadBound();
            var upper = set.CountBefore(bound.Limit);
            switch (reader.ReadMode())
            {
                case RangeMode.Fingerprint
                    when !reader.ReadFingerprint().SequenceEqual(FrameWriter.ComputeFingerprint(set, lower, upper)):
                    Split(set, lower, upper, bound, writer);
                    break;
                case RangeMode.IdList when found is null:
                    reader.ReadIds();
                    upper = List(set, lower, upper, bound, writer);
                    break;
                case RangeMode.IdList when found is not null:
                    Compare(set, lower, upper, reader.ReadIds(), found);
                    writer.Skip(bound);
                    break;
                default:
                    writer.Skip(bound);
                    break;
            }

            lower = upper;
        }

        if (writer.Length >= FullFrameBytes) writer.WriteFingerprint(lower, set.Count, Bound.Infinity);
        return writer;
    }

    private static void Split(RangeSet set, int lower, int upper, Bound bound, FrameWriter writer)
    {
        var count = upper - lower;
        if (count < 2 * Fanout)
        {
            writer.WriteIds(lower, upper, bound);
            return;
        }

        var start = lower;
        for (var part = 1; part <= Fanout; part++)
        {
            var end = lower + (int)((long)count * part / Fanout);
            writer.WriteFingerprint(start, end, end == upper ? bound : Bound.Between(set[end - 1], set[end]));
            start = end;
        }
    }

    /// <summary>Lists a range's ids until the frame is full, and returns where the list ends.</summary>
    private static int List(RangeSet set, int lower, int upper, Bound bound, FrameWriter writer)
    {
        var room = ((FullFrameBytes - writer.Length) / Hash256.Size) + 1;
        var end = Math.Min(upper, lower + room);
        writer.WriteIds(lower, end, end == upper ? bound : Bound.Between(set[end - 1], set[end]));
        return end;
    }

    private static void Compare(RangeSet set, int lower, int upper, HashSet<Hash256> theirs, Differences found)
    {
        for (var i = lower; i < upper; i++)
        {
            if (!theirs.Remove(set[i].Id)) found.Have.Add(set[i]);
        }

        found.Need.UnionWith(theirs);
    }
}
