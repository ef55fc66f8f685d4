using System.Security.Cryptography;

namespace Vivim.Protocol.Proofs.Ics23;

/// <summary>
/// A hash function of ICS-23, with its number in cosmos/ics23's proofs.proto. The verifier knows SHA-256 and SHA-512 and refuses the rest.
/// </summary>
public enum HashOp
{
    /// <summary>NO_HASH: the data stays as it is. Only a prehash may use it.</summary>
    None = 0,

    /// <summary>SHA-256 (FIPS 180-4), the function of the state tree.</summary>
    Sha256 = 1,

    /// <summary>SHA-512 (FIPS 180-4).</summary>
    Sha512 = 2,

    /// <summary>Keccak-256, as in Ethereum. The verifier refuses it.</summary>
    Keccak256 = 3,

    /// <summary>RIPEMD-160. The verifier refuses it.</summary>
    Ripemd160 = 4,

    /// <summary>RIPEMD-160 of SHA-256. The verifier refuses it.</summary>
    Bitcoin = 5,

    /// <summary>SHA-512/256. The verifier refuses it.</summary>
    Sha512Truncated256 = 6,

    /// <summary>BLAKE2b with 512 bits. The verifier refuses it.</summary>
    Blake2b512 = 7,

    /// <summary>BLAKE2s with 256 bits. The verifier refuses it.</summary>
    Blake2s256 = 8,

    /// <summary>BLAKE3. The verifier refuses it.</summary>
    Blake3 = 9,
}

/// <summary>Applies a <see cref="HashOp"/>.</summary>
public static class HashOpExtensions
{
    /// <summary>The digest of <paramref name="data"/>.</summary>
    /// <exception cref="ProofException"><see cref="HashOp.None"/>, or a function the verifier does not support.</exception>
    public static byte[] Hash(this HashOp op, ReadOnlySpan<byte> data) => op switch
    {
        HashOp.Sha256 => SHA256.HashData(data),
        HashOp.Sha512 => SHA512.HashData(data),
        HashOp.None => throw new ProofException("a proof step names no hash function"),
        _ => throw new ProofException($"the hash function {op} is not supported"),
    };
}
