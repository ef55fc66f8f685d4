using System.Buffers.Binary;

namespace Vivim.Mls;

/// <summary>Reads one value and advances the reader past it.</summary>
internal delegate T ReadValue<out T>(ref TlsReader reader);

/// <summary>
/// Reads the TLS presentation language with the extensions of RFC 9420 §2.1. A length is checked against the
/// remaining input before anything is allocated, and every list has a limit.
/// </summary>
internal ref struct TlsReader(ReadOnlySpan<byte> input)
{
    /// <summary>The input that has not been read.</summary>
    public ReadOnlySpan<byte> Remaining { get; private set; } = input;

    /// <summary>Reads a value that must fill the input.</summary>
    public static T Decode<T>(ReadOnlySpan<byte> input, ReadValue<T> read)
    {
        var reader = new TlsReader(input);
        var value = read(ref reader);
        return reader.Remaining.IsEmpty ? value : throw new MlsException("bytes follow the end of the encoding");
    }

    public byte ReadByte() => Take(1)[0];

    public ushort ReadUInt16() => BinaryPrimitives.ReadUInt16BigEndian(Take(2));

    public uint ReadUInt32() => BinaryPrimitives.ReadUInt32BigEndian(Take(4));

    public ulong ReadUInt64() => BinaryPrimitives.ReadUInt64BigEndian(Take(8));

    /// <summary>Reads a <c>uint32</c> that indexes the leaves or the nodes of a tree.</summary>
    public int ReadIndex()
    {
        var index = ReadUInt32();
        return index <= int.MaxValue ? (int)index : throw new MlsException($"index {index} is outside the tree");
    }

    /// <summary>Reads an array of fixed length, which has no header.</summary>
    public byte[] ReadBytes(int count) => Take(count).ToArray();

    /// <summary>Reads <c>opaque value&lt;V&gt;</c>.</summary>
    public byte[] ReadOpaque() => ReadBytes(ReadLength());

    /// <summary>Reads the variable-size header of a vector (§2.1.2).</summary>
    public int ReadLength()
    {
        var first = ReadByte();
        var size = 1 << (first >> 6);
        if (size > 4) throw new MlsException("a vector length has the invalid prefix 11");

        var length = first & 0x3F;
        foreach (var next in Take(size - 1))
        {
            length = (length << 8) | next;
        }

        if (size != TlsWriter.SizeOfLength(length)) throw new MlsException("a vector length is not minimally encoded");
        return length;
    }

    /// <summary>Reads <c>optional&lt;T&gt;</c> (§2.1.1).</summary>
    public T? ReadOptional<T>(ReadValue<T> read)
        where T : class => ReadByte() switch
        {
            0 => null,
            1 => read(ref this),
            _ => throw new MlsException("the presence octet of an optional value is neither 0 nor 1"),
        };

    /// <summary>Reads <c>T items&lt;V&gt;</c>.</summary>
    public T[] ReadList<T>(ReadValue<T> read, int maxCount)
    {
        var body = new TlsReader(Take(ReadLength()));
        var items = new List<T>();
        while (!body.Remaining.IsEmpty)
        {
            if (items.Count == maxCount) throw new MlsException($"a list has more than {maxCount} items");
            items.Add(read(ref body));
        }

        return [.. items];
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > Remaining.Length) throw new MlsException("the encoding is truncated");
        var taken = Remaining[..count];
        Remaining = Remaining[count..];
        return taken;
    }
}
