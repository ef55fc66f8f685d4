using System.Numerics;

namespace Vivim.Mls;

/// <summary>Converts Ed25519 keys, so that a message can be sealed to someone known only by a signature key.</summary>
public static class EdwardsKeys
{
    // The key is public, so arithmetic in variable time is safe.
    private static readonly BigInteger P = BigInteger.Pow(2, 255) - 19;
    private static readonly BigInteger D = Reduce(-121_665 * Invert(121_666));

    /// <summary>
    /// Maps an Ed25519 public key to Curve25519 (RFC 7748 §4.1). The private key that belongs to the result is the
    /// first half of the SHA-512 hash of the Ed25519 seed.
    /// </summary>
    /// <exception cref="MlsException">The key does not encode a point of the curve, or has small order.</exception>
    public static byte[] ToX25519PublicKey(ReadOnlySpan<byte> ed25519PublicKey)
    {
        if (ed25519PublicKey.Length != DhKem.KeySize)
            throw new MlsException("an Ed25519 public key must have 32 bytes");

        // The top bit is the sign of x, on which u does not depend.
        var y = new BigInteger(ed25519PublicKey, isUnsigned: true) & ((BigInteger.One << 255) - 1);
        if (y >= P || !IsOnCurve(y)) throw new MlsException("an Ed25519 public key is not a point of the curve");

        var u = Reduce((1 + y) * Invert(1 - y));
        var publicKey = new byte[DhKem.KeySize];
        u.ToByteArray(isUnsigned: true).CopyTo(publicKey, 0);
        DhKem.ValidatePublicKey(publicKey);
        return publicKey;
    }

    /// <summary>Whether x² = (y² - 1) / (dy² + 1) has a solution, by Euler's criterion.</summary>
    private static bool IsOnCurve(BigInteger y)
    {
        var product = Reduce(((y * y) - 1) * ((D * y * y) + 1));
        return BigInteger.ModPow(product, (P - 1) / 2, P) <= 1;
    }

    private static BigInteger Invert(BigInteger value) => BigInteger.ModPow(Reduce(value), P - 2, P);

    private static BigInteger Reduce(BigInteger value) => ((value % P) + P) % P;
}
