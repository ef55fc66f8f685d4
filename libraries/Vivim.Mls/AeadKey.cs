using System.Security.Cryptography;

namespace Vivim.Mls;

/// <summary>An AES-128-GCM key with the nonce for the one message that it protects.</summary>
internal sealed record AeadKey(byte[] Key, byte[] Nonce)
{
    public const int KeySize = 16;
    public const int NonceSize = 12;
    public const int TagSize = 16;

    public byte[] Seal(ReadOnlySpan<byte> aad, ReadOnlySpan<byte> plaintext)
    {
        var ciphertext = new byte[plaintext.Length + TagSize];
        using var aes = new AesGcm(Key, TagSize);
        aes.Encrypt(Nonce, plaintext, ciphertext.AsSpan(..^TagSize), ciphertext.AsSpan(^TagSize..), aad);
        return ciphertext;
    }

    public byte[] Open(ReadOnlySpan<byte> aad, ReadOnlySpan<byte> ciphertext)
    {
        if (ciphertext.Length < TagSize) throw new MlsException("a ciphertext is shorter than its tag");
        var plaintext = new byte[ciphertext.Length - TagSize];
        using var aes = new AesGcm(Key, TagSize);
        try
        {
            aes.Decrypt(Nonce, ciphertext[..^TagSize], ciphertext[^TagSize..], plaintext, aad);
            return plaintext;
        }
        catch (AuthenticationTagMismatchException e)
        {
            throw new MlsException("a ciphertext cannot be decrypted", e);
        }
    }
}
