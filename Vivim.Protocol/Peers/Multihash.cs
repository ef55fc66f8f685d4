using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>A digest that names its hash function (github.com/multiformats/multihash).</summary>
/// <param name="Code">The function's number in the multicodec table.</param>
public sealed record Multihash(int Code, ReadOnlyMemory<byte> Digest)
{
    /// <summary>The code of bytes that stand for themselves.</summary>
    public const int Identity = 0x00;

    /// <summary>The code of SHA-256.</summary>
    public const int Sha256 = 0x12;

    /// <summary>Reads the code, the digest's length and the digest.</summary>
    /// <exception cref="MalformedException">The bytes are cut off, or some are left over.</exception>
    public static Multihash FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var multihash = new Multihash(Varint.Read(ref reader), reader.Raw(Varint.Read(ref reader)).ToArray());
        reader.End();
        return multihash;
    }

    /// <summary>What <see cref="FromBytes"/> reads.</summary>
    public byte[] ToBytes() => [.. Varint.Of(Code), .. Varint.Prefixed(Digest.Span)];
}
