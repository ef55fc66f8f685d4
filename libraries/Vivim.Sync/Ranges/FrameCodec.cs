using Vivim.Protocol;
using Vivim.Protocol.Encoding;

namespace Vivim.Sync.Ranges;

/// <summary>How a frame describes a range.</summary>
internal enum RangeMode
{
    Skip = 0,
    Fingerprint = 1,
    IdList = 2,
}

/// <summary>The exclusive upper end of a range.</summary>
/// <param name="Limit">Its id has zeros after the prefix.</param>
/// <param name="PrefixLength">The bytes of the id that travel.</param>
internal readonly record struct Bound(RangeItem Limit, int PrefixLength)
{
    public static readonly Bound Infinity = new(new RangeItem(ulong.MaxValue, Hash256.Zero), 0);

    public static Bound Of(ulong timestamp, ReadOnlySpan<byte> prefix)
    {
        Span<byte> id = stackalloc byte[Hash256.Size];
        prefix.CopyTo(id);
        return new Bound(new RangeItem(timestamp, new Hash256(id)), prefix.Length);
    }

    /// <summary>The shortest bound that separates two neighbours.</summary>
    public static Bound Between(RangeItem below, RangeItem above)
    {
        var id = above.Id;
        var length = below.Timestamp == above.Timestamp ? (below.Id.CommonPrefixLength(id) / 8) + 1 : 0;
        return Of(above.Timestamp, id.Bytes[..length]);
    }
}

/// <summary>Reads the ranges of a negentropy frame. Each method throws <see cref="MalformedException"/>.</summary>
internal ref struct FrameReader(ReadOnlySpan<byte> ranges)
{
    private CanonicalReader reader = new(ranges);
    private RangeItem last;

    public readonly bool IsAtEnd => reader.Remaining == 0;

    public Bound ReadBound()
    {
        // A timestamp travels as its distance from the last one, plus 1. Infinity is 0.
        var encoded = ReadVarint();
        var timestamp = encoded == 0 ? ulong.MaxValue : unchecked(last.Timestamp + (encoded - 1));
        var length = ReadVarint();
        if (length > Hash256.Size) throw new MalformedException("a bound is longer than an id");
        var bound = Bound.Of(timestamp, reader.Raw((int)length));
        if (RangeItem.Order.Compare(bound.Limit, last) < 0) throw new MalformedException("the ranges are out of order");
        last = bound.Limit;
        return bound;
    }

    public RangeMode ReadMode() => ReadVarint() is var mode and <= (ulong)RangeMode.IdList
        ? (RangeMode)mode
        : throw new MalformedException("a range has an unknown mode");

    public ReadOnlySpan<byte> ReadFingerprint() => reader.Raw(FrameWriter.FingerprintSize);

    public HashSet<Hash256> ReadIds()
    {
        HashSet<Hash256> ids = [];
        for (var left = ReadVarint(); left > 0; left--) ids.Add(reader.Hash());
        return ids;
    }

    private ulong ReadVarint()
    {
        var value = 0UL;
        while (value >> 57 == 0)
        {
            var digit = reader.U8();
            value = (value << 7) | (digit & 0x7FUL);
            if (digit < 0x80) return value;
        }

        throw new MalformedException("a number has more than 64 bits");
    }
}

/// <summary>Writes a negentropy frame about one set. Its ranges must ascend.</summary>
internal sealed class FrameWriter(RangeSet set)
{
    public const byte Version = 0x61;
    public const int FingerprintSize = 16;

    private readonly CanonicalWriter writer = new CanonicalWriter().U8(Version);
    private ulong lastTimestamp;
    private Bound? skipped;

    public int Length => writer.Written.Length;

    /// <summary>Whether the frame says no more than that all is settled.</summary>
    public bool IsEmpty => Length == 1;

    public static ReadOnlySpan<byte> ComputeFingerprint(RangeSet set, int lower, int upper)
    {
        var input = new CanonicalWriter(2 * Hash256.Size).Raw(set.Sum(lower, upper).ToBytes());
        WriteVarint(input, (ulong)(upper - lower));
        return Hash256.Of(input.Written).ToArray().AsSpan(0, FingerprintSize);
    }

    /// <summary>Neighbouring skips become one, and one at the frame's end is left out.</summary>
    public void Skip(Bound bound) => skipped = bound;

    public void WriteFingerprint(int lower, int upper, Bound bound)
    {
        BeginRange(bound, RangeMode.Fingerprint);
        writer.Raw(ComputeFingerprint(set, lower, upper));
    }

    public void WriteIds(int lower, int upper, Bound bound)
    {
        BeginRange(bound, RangeMode.IdList);
        WriteVarint(writer, (ulong)(upper - lower));
        for (var i = lower; i < upper; i++) writer.Hash(set[i].Id);
    }

    public byte[] ToArray() => writer.ToArray();

    /// <summary>Base 128 with the most significant digit first, unlike protobuf's.</summary>
    private static void WriteVarint(CanonicalWriter target, ulong value)
    {
        for (var shift = (int)ulong.Log2(value) / 7 * 7; shift > 0; shift -= 7)
        {
            target.U8((byte)(((value >> shift) & 0x7F) | 0x80));
        }

        target.U8((byte)(value & 0x7F));
    }

    private void BeginRange(Bound bound, RangeMode mode)
    {
        if (skipped is { } end) WriteHeader(end, RangeMode.Skip);
        skipped = null;
        WriteHeader(bound, mode);
    }

    private void WriteHeader(Bound bound, RangeMode mode)
    {
        var (timestamp, id) = bound.Limit;
        WriteVarint(writer, timestamp == ulong.MaxValue ? 0 : timestamp - lastTimestamp + 1);
        lastTimestamp = timestamp;
        WriteVarint(writer, (ulong)bound.PrefixLength);
        writer.Raw(id.Bytes[..bound.PrefixLength]);
        WriteVarint(writer, (ulong)mode);
    }
}
