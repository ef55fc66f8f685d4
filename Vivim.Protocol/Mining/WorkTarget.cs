using System.Numerics;

namespace Vivim.Protocol.Mining;

/// <summary>Converts between targets and amounts of work. A block's id, as a number, must not exceed its target.</summary>
public static class WorkTarget
{
    /// <summary>The easiest target, which takes 256 hashes on average.</summary>
    public static readonly BigInteger Max = BigInteger.One << 248;

    private static readonly BigInteger HashCount = BigInteger.One << 256;

    /// <summary>The average number of hashes that it takes to meet a target.</summary>
    public static BigInteger GetWork(in Hash256 target) => HashCount / (ToNumber(target) + 1);

    /// <summary>The target that takes about this many hashes, or the easiest one.</summary>
    public static Hash256 FromWork(BigInteger hashes) =>
        ToBytes(BigInteger.Clamp(HashCount / BigInteger.Max(hashes, 1), BigInteger.One, Max));

    /// <summary>Reads 32 bytes as an unsigned big-endian number.</summary>
    public static BigInteger ToNumber(in Hash256 bytes) => new(bytes.Bytes, isUnsigned: true, isBigEndian: true);

    /// <summary>Writes a number below 2^256 as 32 bytes, big-endian.</summary>
    public static Hash256 ToBytes(BigInteger number)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        var length = number.GetByteCount(isUnsigned: true);
        return length <= Hash256.Size && number.TryWriteBytes(bytes[^length..], out _, isUnsigned: true, isBigEndian: true)
            ? new Hash256(bytes)
            : throw new ArgumentOutOfRangeException(nameof(number));
    }
}
