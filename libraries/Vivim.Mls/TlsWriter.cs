using System.Buffers.Binary;

namespace Vivim.Mls;

/// <summary>Writes the TLS presentation language with the extensions of RFC 9420 §2.1.</summary>
internal sealed class TlsWriter
{
    private byte[] buffer = new byte[256];

    /// <summary>The number of bytes written.</summary>
    public int Length { get; private set; }

    /// <summary>The bytes written. The next write invalidates the span.</summary>
    public ReadOnlySpan<byte> Written => buffer.AsSpan(0, Length);

    public static byte[] Encode(Action<TlsWriter> write)
    {
        var writer = new TlsWriter();
        write(writer);
        return writer.Written.ToArray();
    }

    /// <summary>The size of the shortest header for a vector of this length (§2.1.2).</summary>
    public static int SizeOfLength(int length) => length switch
    {
        < 1 << 6 => 1,
        < 1 << 14 => 2,
        < 1 << 30 => 4,
        _ => throw new MlsException("a vector must be shorter than 1 GiB"),
    };

    public void WriteByte(byte value) => Append(1)[0] = value;

    public void WriteUInt16(ushort value) => BinaryPrimitives.WriteUInt16BigEndian(Append(2), value);

    public void WriteUInt32(uint value) => BinaryPrimitives.WriteUInt32BigEndian(Append(4), value);

    public void WriteUInt64(ulong value) => BinaryPrimitives.WriteUInt64BigEndian(Append(8), value);

    /// <summary>Writes the index of a leaf or a node as a <c>uint32</c>.</summary>
    public void WriteIndex(int index) => WriteUInt32((uint)index);

    /// <summary>Writes an array of fixed length, which has no header.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Append(bytes.Length));

    /// <summary>Writes <c>opaque value&lt;V&gt;</c>.</summary>
    public void WriteOpaque(ReadOnlySpan<byte> value)
    {
        WriteLength(value.Length);
        WriteBytes(value);
    }

    /// <summary>Writes the variable-size header of a vector.</summary>
    public void WriteLength(int length) => FormatLength(Append(SizeOfLength(length)), length);

    /// <summary>Writes <c>optional&lt;T&gt;</c> (§2.1.1).</summary>
    public void WriteOptional<T>(T? value, Action<T> write)
        where T : class
    {
        WriteByte(value is null ? (byte)0 : (byte)1);
        if (value is not null) write(value);
    }

    /// <summary>Writes <c>T items&lt;V&gt;</c>.</summary>
    public void WriteList<T>(IEnumerable<T> items, Action<T> write)
    {
        var start = Length;
        foreach (var item in items)
        {
            write(item);
        }

        // The header's size depends on the body's length, so the body moves to make room for it.
        var bodyLength = Length - start;
        var headerSize = SizeOfLength(bodyLength);
        Append(headerSize);
        buffer.AsSpan(start, bodyLength).CopyTo(buffer.AsSpan(start + headerSize));
        FormatLength(buffer.AsSpan(start, headerSize), bodyLength);
    }

    private static void FormatLength(Span<byte> header, int length)
    {
        for (var i = header.Length - 1; i >= 0; i--)
        {
            header[i] = (byte)length;
            length >>= 8;
        }

        header[0] |= (byte)(int.Log2(header.Length) << 6);
    }

    private Span<byte> Append(int count)
    {
        if (count > buffer.Length - Length) Array.Resize(ref buffer, Math.Max(Length + count, 2 * buffer.Length));
        var appended = buffer.AsSpan(Length, count);
        Length += count;
        return appended;
    }
}
