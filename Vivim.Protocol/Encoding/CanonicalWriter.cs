using System.Buffers;
using System.Buffers.Binary;

namespace Vivim.Protocol.Encoding;

/// <summary>
/// Writes the deterministic encoding of everything that validators compute and hash (docs/spec/encoding.md).
/// It has fixed-width big-endian integers, byte strings with a 32-bit length, and no optional fields.
/// </summary>
public sealed class CanonicalWriter
{
    [ThreadStatic]
    private static CanonicalWriter? scratch;

    private readonly ArrayBufferWriter<byte> buffer;

    /// <summary>Starts with an empty buffer, which grows as needed.</summary>
    /// <param name="capacity">The expected size in bytes, to avoid growing the buffer.</param>
    public CanonicalWriter(int capacity = 256) => buffer = new ArrayBufferWriter<byte>(Math.Max(1, capacity));

    /// <summary>An empty writer that this thread reuses. It is for bytes that are hashed or verified at once, and not kept.</summary>
    internal static CanonicalWriter GetScratch()
    {
        scratch ??= new CanonicalWriter();
        scratch.Clear();
        return scratch;
    }

    /// <summary>What has been written so far; valid until the next write.</summary>
    public ReadOnlySpan<byte> Written => buffer.WrittenSpan;

    /// <summary>A copy of <see cref="Written"/>, which stays valid after further writes.</summary>
    public byte[] ToArray() => buffer.WrittenSpan.ToArray();

    /// <summary>Forgets what was written, and keeps the buffer.</summary>
    public void Clear() => buffer.ResetWrittenCount();

    /// <summary>One byte.</summary>
    public CanonicalWriter U8(byte value)
    {
        buffer.GetSpan(1)[0] = value;
        buffer.Advance(1);
        return this;
    }

    /// <summary>2 bytes, big-endian.</summary>
    public CanonicalWriter U16(ushort value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(buffer.GetSpan(2), value);
        buffer.Advance(2);
        return this;
    }

    /// <summary>4 bytes, big-endian.</summary>
    public CanonicalWriter U32(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(buffer.GetSpan(4), value);
        buffer.Advance(4);
        return this;
    }

    /// <summary>8 bytes, big-endian.</summary>
    public CanonicalWriter U64(ulong value)
    {
        BinaryPrimitives.WriteUInt64BigEndian(buffer.GetSpan(8), value);
        buffer.Advance(8);
        return this;
    }

    /// <summary>Two's complement.</summary>
    public CanonicalWriter I32(int value) => U32(unchecked((uint)value));

    /// <summary>Two's complement.</summary>
    public CanonicalWriter I64(long value) => U64(unchecked((ulong)value));

    /// <summary>Writes bytes without a length prefix. The reader must know the length.</summary>
    public CanonicalWriter Raw(ReadOnlySpan<byte> bytes)
    {
        buffer.Write(bytes);
        return this;
    }

    /// <summary>The 32 bytes of a hash, without a length.</summary>
    public CanonicalWriter Hash(in Hash256 hash) => Raw(hash.Bytes);

    /// <summary>A 32-bit length, then the bytes.</summary>
    public CanonicalWriter Bytes(ReadOnlySpan<byte> bytes) => U32((uint)bytes.Length).Raw(bytes);

    /// <summary>A 16-bit length in bytes, then UTF-8.</summary>
    public CanonicalWriter Text(string text)
    {
        var length = checked((ushort)System.Text.Encoding.UTF8.GetByteCount(text));
        U16(length);
        if (length > 0) buffer.Advance(System.Text.Encoding.UTF8.GetBytes(text, buffer.GetSpan(length)));
        return this;
    }
}
