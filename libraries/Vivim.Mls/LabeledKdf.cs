using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>HKDF-SHA256 with the domain separation of RFC 9180 §4.</summary>
internal sealed class LabeledKdf(byte[] suiteId)
{
    private static ReadOnlySpan<byte> Version => "HPKE-v1"u8;

    public byte[] Extract(ReadOnlySpan<byte> salt, ReadOnlySpan<byte> label, ReadOnlySpan<byte> ikm)
    {
        var prk = new byte[SHA256.HashSizeInBytes];
        HKDF.Extract(HashAlgorithmName.SHA256, [.. Version, .. suiteId, .. label, .. ikm], salt, prk);
        return prk;
    }

    public byte[] Expand(byte[] prk, ReadOnlySpan<byte> label, ReadOnlySpan<byte> info, int length)
    {
        byte[] labeledInfo = [(byte)(length >> 8), (byte)length, .. Version, .. suiteId, .. label, .. info];
        return HKDF.Expand(HashAlgorithmName.SHA256, prk, length, labeledInfo);
    }
}
