namespace Vivim.Protocol.Encoding;

/// <summary>The unsigned varint of multiformats: 7 bits a byte, the lowest first (github.com/multiformats/unsigned-varint).</summary>
public static class Varint
{
    /// <summary>The longest encoding of a number that <see cref="Read"/> accepts.</summary>
    public const int MaxBytes = 4;

    /// <summary>Encodes a number that is not negative.</summary>
    public static byte[] Of(int number)
    {
        var bytes = new List<byte>(MaxBytes);
        for (; number >= 0x80; number >>= 7) bytes.Add((byte)(number | 0x80));
        return [.. bytes, (byte)number];
    }

    /// <summary>The bytes with their length before them.</summary>
    public static byte[] Prefixed(ReadOnlySpan<byte> bytes) => [.. Of(bytes.Length), .. bytes];

    /// <summary>Reads a number below 2^28.</summary>
    /// <exception cref="MalformedException">The number is cut off, too large, or not in its shortest form.</exception>
    public static int Read(ref CanonicalReader reader)
    {
        for (var (number, i) = (0, 0); i < MaxBytes; i++)
        {
            var next = reader.U8();
            number |= (next & 0x7f) << (7 * i);
            if (next < 0x80) return next > 0 || i == 0 ? number : throw new MalformedException("a varint is not in its shortest form");
        }

        throw new MalformedException($"a varint has more than {MaxBytes} bytes");
    }
}
