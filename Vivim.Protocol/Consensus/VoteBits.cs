using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Consensus;

/// <summary>A set of validators as a bitmap, with one bit per index, lowest first. Trailing zero bytes are omitted.</summary>
public readonly struct VoteBits : IEquatable<VoteBits>
{
    private readonly byte[]? bytes;

    private VoteBits(byte[] bytes) => this.bytes = bytes;

    /// <summary>
    /// The set of those indices, each below <see cref="ValidatorSet.MaxValidators"/>, for which <paramref name="contains"/> is true.
    /// </summary>
    public static VoteBits Of(int count, Func<int, bool> contains)
    {
        var bits = new byte[(count + 7) / 8];
        var used = 0;
        for (var i = 0; i < count; i++)
        {
            if (!contains(i)) continue;
            bits[i / 8] |= (byte)(1 << (i % 8));
            used = i / 8 + 1;
        }

        return new VoteBits(bits[..used]);
    }

    /// <summary>Whether the bit of a validator's index is set. The index must not be negative.</summary>
    public bool Contains(int index) => bytes is not null && index / 8 < bytes.Length && (bytes[index / 8] >> (index % 8) & 1) != 0;

    /// <summary>Writes the bitmap as a byte string. Index 0 is the least significant bit of the first byte.</summary>
    public void Encode(CanonicalWriter writer) => writer.Bytes(bytes);

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">The bitmap is longer than the largest set needs, or ends with a zero byte.</exception>
    public static VoteBits Decode(ref CanonicalReader reader)
    {
        var bits = reader.Bytes(ValidatorSet.MaxValidators / 8);
        if (bits is [.., 0]) throw new MalformedException("a set of votes ends in an empty byte");
        return new VoteBits(bits.ToArray());
    }

    /// <inheritdoc/>
    public bool Equals(VoteBits other) => (bytes ?? []).AsSpan().SequenceEqual(other.bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is VoteBits other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => bytes is null ? 0 : bytes.Length;

    /// <summary>The bitmap in lower-case hexadecimal.</summary>
    public override string ToString() => Convert.ToHexStringLower(bytes ?? []);

    /// <summary>Whether both have the same bytes.</summary>
    public static bool operator ==(VoteBits left, VoteBits right) => left.Equals(right);

    /// <summary>Whether any byte differs.</summary>
    public static bool operator !=(VoteBits left, VoteBits right) => !left.Equals(right);
}
