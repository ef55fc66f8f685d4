using System.Buffers.Binary;

namespace Vivim.Protocol.Proofs.Ics23;

/// <summary>
/// How a leaf encodes the lengths of its key and value, numbered as in cosmos/ics23's proofs.proto.
/// Neither the reference nor this verifier supports RLP.
/// </summary>
public enum LengthOp
{
    /// <summary>The data has no length before it, as in the state tree.</summary>
    NoPrefix = 0,

    /// <summary>The length is a protobuf varint.</summary>
    VarProto = 1,

    /// <summary>The length is an RLP integer. The verifier refuses it.</summary>
    VarRlp = 2,

    /// <summary>The length has 4 bytes, big-endian.</summary>
    Fixed32Big = 3,

    /// <summary>The length has 4 bytes, little-endian.</summary>
    Fixed32Little = 4,

    /// <summary>The length has 8 bytes, big-endian.</summary>
    Fixed64Big = 5,

    /// <summary>The length has 8 bytes, little-endian.</summary>
    Fixed64Little = 6,

    /// <summary>The data has no length before it, and must have 32 bytes.</summary>
    Require32Bytes = 7,

    /// <summary>The data has no length before it, and must have 64 bytes.</summary>
    Require64Bytes = 8,
}

/// <summary>Applies a <see cref="LengthOp"/>.</summary>
public static class LengthOpExtensions
{
    /// <summary>Prefixes <paramref name="data"/> with its length, as <paramref name="op"/> specifies.</summary>
    /// <exception cref="ProofException">The data does not have the required length, or the operation is not supported.</exception>
    public static byte[] WithLength(this LengthOp op, ReadOnlySpan<byte> data)
    {
        Span<byte> length = stackalloc byte[8];
        switch (op)
        {
            case LengthOp.NoPrefix:
            case LengthOp.Require32Bytes when data.Length == 32:
            case LengthOp.Require64Bytes when data.Length == 64:
                return data.ToArray();
            case LengthOp.Require32Bytes or LengthOp.Require64Bytes:
                throw new ProofException($"leaf data has {data.Length} bytes where {op} is asked for");
            case LengthOp.VarProto:
                return [.. length[..WriteVarint(length, (uint)data.Length)], .. data];
            case LengthOp.Fixed32Big:
                BinaryPrimitives.WriteUInt32BigEndian(length, (uint)data.Length);
                return [.. length[..4], .. data];
            case LengthOp.Fixed32Little:
                BinaryPrimitives.WriteUInt32LittleEndian(length, (uint)data.Length);
                return [.. length[..4], .. data];
            case LengthOp.Fixed64Big:
                BinaryPrimitives.WriteUInt64BigEndian(length, (uint)data.Length);
                return [.. length, .. data];
            case LengthOp.Fixed64Little:
                BinaryPrimitives.WriteUInt64LittleEndian(length, (uint)data.Length);
                return [.. length, .. data];
            default:
                throw new ProofException($"the length operation {op} is not supported");
        }
    }

    private static int WriteVarint(Span<byte> destination, uint value)
    {
        var size = 0;
        for (; value >= 0x80; value >>= 7) destination[size++] = (byte)(value | 0x80);
        destination[size++] = (byte)value;
        return size;
    }
}
