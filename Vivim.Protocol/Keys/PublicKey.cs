using NSec.Cryptography;

namespace Vivim.Protocol.Keys;

/// <summary>
/// An Ed25519 public key of 32 bytes (RFC 8032 §5.1.5).
/// The type accepts any 32 bytes, and only verification shows whether the key is usable.
/// </summary>
public readonly struct PublicKey : IEquatable<PublicKey>, IComparable<PublicKey>
{
    /// <summary>Length in bytes.</summary>
    public const int Size = 32;

    private readonly Hash256 bytes;

    /// <summary>Takes exactly 32 bytes.</summary>
    /// <exception cref="ArgumentException">The input is not 32 bytes long.</exception>
    public PublicKey(ReadOnlySpan<byte> bytes) => this.bytes = new Hash256(bytes);

    /// <summary>The 32 bytes of RFC 8032 §5.1.2.</summary>
    [System.Diagnostics.CodeAnalysis.UnscopedRef]
    public ReadOnlySpan<byte> Bytes => bytes.Bytes;

    /// <summary>
    /// Verifies a signature with libsodium, which refuses small-order keys and non-canonical encodings. Implementations differ on such
    /// cases, so use only this verifier wherever validators must agree. The speccheck test vectors define the accepted set.
    /// </summary>
    public bool Verifies(ReadOnlySpan<byte> message, in Signature signature) =>
        NSec.Cryptography.PublicKey.TryImport(SignatureAlgorithm.Ed25519, Bytes, KeyBlobFormat.RawPublicKey, out var key)
        && SignatureAlgorithm.Ed25519.Verify(key!, message, signature.Bytes);

    /// <summary>
    /// False if no signature can verify under this key, because y is not below the field's prime or the point has small order.
    /// Some keys that are not on the curve still return true.
    /// </summary>
    public bool CanVerify
    {
        get
        {
            Span<byte> y = stackalloc byte[Size];
            Bytes.CopyTo(y);
            y[^1] &= 0x7f;
            var isCanonical = y[^1] != 0x7f || y[1..^1].ContainsAnyExcept((byte)0xff) || y[0] < 0xed;
            return isCanonical && !IsOfSmallOrder(y);
        }
    }

    /// <summary>Matches the y coordinates of the points of order 4, 1, 8, 8 and 2. The sign of x makes no difference.</summary>
    private static bool IsOfSmallOrder(ReadOnlySpan<byte> y) =>
        (!y[1..].ContainsAnyExcept((byte)0) && y[0] <= 1)
        || y.SequenceEqual(Convert.FromHexString("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"))
        || y.SequenceEqual(Convert.FromHexString("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"))
        || (y[0] == 0xec && !y[1..^1].ContainsAnyExcept((byte)0xff) && y[^1] == 0x7f);

    /// <inheritdoc/>
    public bool Equals(PublicKey other) => bytes == other.bytes;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is PublicKey other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => bytes.GetHashCode();

    /// <summary>Orders keys by their bytes, as a validator set does.</summary>
    public int CompareTo(PublicKey other) => bytes.CompareTo(other.bytes);

    /// <summary>Lower-case hexadecimal.</summary>
    public override string ToString() => bytes.ToString();

    /// <summary>Whether both have the same bytes.</summary>
    public static bool operator ==(PublicKey left, PublicKey right) => left.Equals(right);

    /// <summary>Whether any byte differs.</summary>
    public static bool operator !=(PublicKey left, PublicKey right) => !left.Equals(right);

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator <(PublicKey left, PublicKey right) => left.CompareTo(right) < 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator >(PublicKey left, PublicKey right) => left.CompareTo(right) > 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator <=(PublicKey left, PublicKey right) => left.CompareTo(right) <= 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator >=(PublicKey left, PublicKey right) => left.CompareTo(right) >= 0;
}
