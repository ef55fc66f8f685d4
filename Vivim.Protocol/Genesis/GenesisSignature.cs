using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Genesis;

/// <summary>One operator's agreement to a genesis. Each of the operator's validators signs the genesis hash.</summary>
public sealed record GenesisSignature
{
    /// <summary>The maximum size of a signature file, in bytes.</summary>
    public const int MaxSize = 64 << 10;

    /// <summary>The <see cref="GenesisFile.Hash"/> of the signed genesis, in hexadecimal.</summary>
    public required string GenesisHash { get; init; }

    /// <summary>One signature of each of the operator's validators.</summary>
    public required IReadOnlyList<ValidatorSignature> Signatures { get; init; }

    /// <summary>Signs a genesis with each key.</summary>
    public static GenesisSignature Sign(GenesisFile genesis, IEnumerable<SigningKey> keys) =>
        new() { GenesisHash = $"{genesis.Hash}", Signatures = ValidatorSignature.Of(keys, FrameOf(genesis)) };

    /// <summary>Reads a signature file and checks its form. <see cref="Ceremony"/> verifies the signatures.</summary>
    /// <exception cref="InvalidDataException">The input is not a signature file; the message says why.</exception>
    public static GenesisSignature FromJson(ReadOnlySpan<byte> json) =>
        StrictJson.Read<GenesisSignature>(json, MaxSize, "signature file", file => file.Problem());

    /// <summary>The file's content: indented JSON in UTF-8 with a final line feed (docs/spec/files.md).</summary>
    public byte[] ToJson() => StrictJson.Write(this);

    internal static byte[] FrameOf(GenesisFile genesis) => SigningDomain.Genesis.Frame(genesis.ChainId, genesis.Hash.Bytes);

    private string? Problem() => ValidatorSignature.IsHex(GenesisHash, Hash256.Size)
        ? ValidatorSignature.ProblemOf(Signatures)
        : "genesisHash must have 64 hexadecimal digits";
}
