using System.Numerics;
using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Keys;

/// <summary>
/// A peer's public key (libp2p/specs, peer-ids, "Keys"). This node's own key is Ed25519. It verifies all four types.
/// </summary>
internal sealed class PeerKey
{
    private const int MinRsaBits = 2_048;

    /// <summary>Larger keys would let a stranger buy much processor time with one handshake.</summary>
    private const int MaxRsaBits = 8_192;

    /// <summary>The usual exponent has 3 bytes. One as long as the modulus makes a check about a hundred times dearer.</summary>
    private const int MaxRsaExponentBytes = 4;

    /// <summary>The prime of secp256k1 (SEC 2 §2.4.1).</summary>
    private static readonly BigInteger Secp256k1Prime = BigInteger.Pow(2, 256) - BigInteger.Pow(2, 32) - 977;

    private readonly V1.EncodedKey key;

    private PeerKey(V1.KeyType type, ByteString data) => key = new V1.EncodedKey { Type = type, Data = data };

    /// <summary>The canonical encoding, whichever encoding the peer has sent.</summary>
    public ByteString Bytes => key.ToByteString();

    public PeerId Id => PeerId.OfEncodedKey(Bytes.Span);

    public static PeerKey Of(PublicKey key) => new(V1.KeyType.Ed25519, ByteString.CopyFrom(key.Bytes));

    /// <exception cref="MalformedException">The bytes are no key.</exception>
    public static PeerKey FromBytes(ReadOnlySpan<byte> bytes) =>
        V1.EncodedKey.Parser.Read(bytes) is { HasType: true } key && Enum.IsDefined(key.Type)
            ? new PeerKey(key.Type, key.Data)
            : throw new MalformedException("a public key has no known type");

    /// <summary>False also if the key is unusable, or this platform lacks its curve.</summary>
    public bool Verifies(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        try
        {
            return key.Type switch
            {
                V1.KeyType.Ed25519 => key.Data.Length == PublicKey.Size && signature.Length == Signature.Size
                    && new PublicKey(key.Data.Span).Verifies(message, new Signature(signature)),
                V1.KeyType.Rsa => VerifiesRsa(message, signature),
                _ => VerifiesEcdsa(message, signature),
            };
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            return false;
        }
    }

    /// <summary>Recovers y from a compressed point (SEC 1 §2.3.4). The import checks that the point is on the curve.</summary>
    private static ECParameters Secp256k1Point(ReadOnlySpan<byte> compressed)
    {
        if (compressed is not [2 or 3, .. { Length: 32 } x]) throw new CryptographicException("the point is not compressed");
        var square = BigInteger.ModPow(new BigInteger(x, isUnsigned: true, isBigEndian: true), 3, Secp256k1Prime) + 7;
        var root = BigInteger.ModPow(square, (Secp256k1Prime + 1) / 4, Secp256k1Prime);
        var y = (root.IsEven == (compressed[0] == 2) ? root : Secp256k1Prime - root).ToByteArray(isUnsigned: true, isBigEndian: true);
        var point = new ECPoint { X = x.ToArray(), Y = [.. new byte[x.Length - y.Length], .. y] };
        return new ECParameters { Curve = ECCurve.CreateFromValue("1.3.132.0.10"), Q = point };
    }

    private bool VerifiesRsa(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(key.Data.Span, out _);
        return rsa.KeySize is >= MinRsaBits and <= MaxRsaBits
            && rsa.ExportParameters(includePrivateParameters: false).Exponent is { Length: <= MaxRsaExponentBytes }
            && rsa.VerifyData(message, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
    }

    private bool VerifiesEcdsa(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        using var ecdsa = ECDsa.Create();
        if (key.Type == V1.KeyType.Secp256K1) ecdsa.ImportParameters(Secp256k1Point(key.Data.Span));
        else ecdsa.ImportSubjectPublicKeyInfo(key.Data.Span, out _);
        return ecdsa.VerifyData(message, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
    }
}
