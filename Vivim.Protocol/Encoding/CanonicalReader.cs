using System.Buffers.Binary;
using System.Text;

namespace Vivim.Protocol.Encoding;

/// <summary>The bytes are not a valid encoding of the requested type. The message says where and why.</summary>
public sealed class MalformedException(string message) : Exception(message);

/// <summary>
/// Reads what <see cref="CanonicalWriter"/> writes. The reader is strict: every length has a limit, and no bytes may be left over. It
/// accepts exactly one encoding of each value.
/// </summary>
public ref struct CanonicalReader(ReadOnlySpan<byte> source)
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly ReadOnlySpan<byte> source = source;

    /// <summary>Bytes read so far.</summary>
    public int Position { get; private set; }

    /// <summary>Bytes not read yet.</summary>
    public readonly int Remaining => source.Length - Position;

    /// <summary>The next <paramref name="length"/> bytes.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public ReadOnlySpan<byte> Raw(int length)
    {
        if (length > Remaining) throw new MalformedException($"{length} bytes wanted at {Position}, {Remaining} left");
        var bytes = source.Slice(Position, length);
        Position += length;
        return bytes;
    }

    /// <summary>The next byte.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public byte U8() => Raw(1)[0];

    /// <summary>An unsigned big-endian integer of 2 bytes.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public ushort U16() => BinaryPrimitives.ReadUInt16BigEndian(Raw(2));

    /// <summary>An unsigned big-endian integer of 4 bytes.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public uint U32() => BinaryPrimitives.ReadUInt32BigEndian(Raw(4));

    /// <summary>An unsigned big-endian integer of 8 bytes.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public ulong U64() => BinaryPrimitives.ReadUInt64BigEndian(Raw(8));

    /// <summary>A big-endian integer of 4 bytes, in two's complement.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public int I32() => unchecked((int)U32());

    /// <summary>A big-endian integer of 8 bytes, in two's complement.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public long I64() => unchecked((long)U64());

    /// <summary>The next 32 bytes, as a hash.</summary>
    /// <exception cref="MalformedException">Too few bytes remain.</exception>
    public Hash256 Hash() => new(Raw(Hash256.Size));

    /// <summary>A byte string of at most <paramref name="limit"/> bytes.</summary>
    /// <exception cref="MalformedException">The byte string is too long or truncated.</exception>
    public ReadOnlySpan<byte> Bytes(int limit)
    {
        var length = U32();
        if (length > (uint)limit) throw new MalformedException($"a byte string of {length} at {Position - 4}, at most {limit} allowed");
        return Raw((int)length);
    }

    /// <summary>UTF-8 text of at most <paramref name="limit"/> bytes.</summary>
    /// <exception cref="MalformedException">The text is too long, truncated, or not UTF-8.</exception>
    public string Text(int limit)
    {
        var length = U16();
        if (length > limit) throw new MalformedException($"a text of {length} bytes at {Position - 2}, at most {limit} allowed");
        try
        {
            return StrictUtf8.GetString(Raw(length));
        }
        catch (DecoderFallbackException)
        {
            throw new MalformedException($"the text at {Position - length} is not UTF-8");
        }
    }

    /// <summary>
    /// Reads a 32-bit item count. Each item needs at least <paramref name="minimumSize"/> bytes, so a short input cannot claim a long list.
    /// </summary>
    /// <exception cref="MalformedException">
    /// The count exceeds <paramref name="limit"/> or the number of items that the input can hold.
    /// </exception>
    public int Count(int limit, int minimumSize)
    {
        var count = U32();
        if (count > (uint)limit || (long)count * minimumSize > Remaining)
            throw new MalformedException(
                $"a list of {count} at {Position - 4}, at most {Math.Min(limit, Remaining / Math.Max(1, minimumSize))} possible");
        return (int)count;
    }

    /// <summary>Checks that everything has been read.</summary>
    /// <exception cref="MalformedException">Bytes are left over.</exception>
    public readonly void End()
    {
        if (Remaining != 0) throw new MalformedException($"{Remaining} bytes left over at {Position}");
    }
}
