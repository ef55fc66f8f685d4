using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>Asks a validator what it holds of keys whose signer rows are lost (docs/spec/signer-recovery.md).</summary>
/// <param name="Id">The report repeats it, which shows how old the report is.</param>
/// <param name="Wanted">A proposed block that the asker needs, or zero.</param>
public sealed record SignerQuery(ulong Id, IReadOnlyList<PublicKey> Keys, Hash256 Wanted)
{
    /// <summary>The maximum size in bytes.</summary>
    public const int MaxSize = 64 + (ValidatorSet.MaxValidators * PublicKey.Size);

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().U64(Id).Hash(Wanted).U32((uint)Keys.Count);
        foreach (var key in Keys) writer.Raw(key.Bytes);
        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a query.</exception>
    public static SignerQuery FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var id = reader.U64();
        var wanted = reader.Hash();
        var keys = new PublicKey[reader.Count(ValidatorSet.MaxValidators, PublicKey.Size)];
        for (var i = 0; i < keys.Length; i++) keys[i] = new PublicKey(reader.Raw(PublicKey.Size));
        reader.End();
        return new SignerQuery(id, keys, wanted);
    }
}
