using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Encoding;

namespace Vivim.Devices.Crypto;

/// <summary>AES-256-GCM with a random nonce, which a device that was restored from a backup cannot repeat.</summary>
internal static class Aead
{
    public const int KeySize = 32;
    public const int NonceSize = 12;
    public const int TagSize = 16;

    private const int KeyIdSize = 8;

    public static ByteString GenerateKey() => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(KeySize));

    /// <summary>Lets a reader find its key without trying all.</summary>
    public static ByteString Identify(ReadOnlySpan<byte> key) => ByteString.CopyFrom(SHA256.HashData(key), 0, KeyIdSize);

    /// <summary>Returns the nonce, the ciphertext and the tag.</summary>
    public static ByteString Encrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> context)
    {
        var box = new byte[NonceSize + plaintext.Length + TagSize].AsMemory();
        RandomNumberGenerator.Fill(box.Span[..NonceSize]);
        using var cipher = new AesGcm(key, TagSize);
        cipher.Encrypt(box.Span[..NonceSize], plaintext, box.Span[NonceSize..^TagSize], box.Span[^TagSize..], context);
        return UnsafeByteOperations.UnsafeWrap(box);
    }

    /// <exception cref="MalformedException">The box was made with another key or context, or has been altered.</exception>
    public static byte[] Decrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> box, ReadOnlySpan<byte> context)
    {
        if (key.Length != KeySize || box.Length < NonceSize + TagSize)
        {
            throw new MalformedException("a key or a ciphertext has the wrong size");
        }

        var plaintext = new byte[box.Length - NonceSize - TagSize];
        using var cipher = new AesGcm(key, TagSize);
        try
        {
            cipher.Decrypt(box[..NonceSize], box[NonceSize..^TagSize], box[^TagSize..], plaintext, context);
            return plaintext;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new MalformedException("the ciphertext has been altered");
        }
    }
}
