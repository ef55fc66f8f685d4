using System.Buffers.Binary;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;

namespace Vivim.Sync.Ranges;

/// <summary>The sum of some ids as little-endian numbers, modulo 2^256. It does not depend on their order.</summary>
public readonly record struct IdSum(UInt128 Low, UInt128 High)
{
    private const int HalfSize = Hash256.Size / 2;

    /// <summary>Reads an id, or what <see cref="ToBytes"/> wrote.</summary>
    public static IdSum FromBytes(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt128LittleEndian(bytes), BinaryPrimitives.ReadUInt128LittleEndian(bytes[HalfSize..]));

    /// <summary>The sum with one more id.</summary>
    public IdSum Add(in Hash256 id)
    {
        var added = FromBytes(id.Bytes);
        var low = Low + added.Low;
        return new IdSum(low, High + added.High + (low < Low ? UInt128.One : UInt128.Zero));
    }

    /// <summary>The sum without the ids of another.</summary>
    public IdSum Subtract(in IdSum other) =>
        new(Low - other.Low, High - other.High - (Low < other.Low ? UInt128.One : UInt128.Zero));

    /// <summary>The sum in 32 bytes.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[Hash256.Size];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, Low);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(HalfSize), High);
        return bytes;
    }

    /// <summary>The digest of a set with this sum.</summary>
    public Hash256 ToDigest(long count) => Hash256.Of(new CanonicalWriter().Raw(ToBytes()).I64(count).Written);
}
