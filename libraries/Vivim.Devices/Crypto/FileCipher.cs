using System.Buffers.Binary;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;

namespace Vivim.Devices.Crypto;

/// <summary>
/// Encrypts an attachment in chunks, with a key of its own. Each nonce holds the chunk's number and marks the last
/// chunk, so nobody can reorder or cut the file (the STREAM construction).
/// </summary>
internal static class FileCipher
{
    public const int ChunkSize = 64 << 10;

    /// <summary>The last chunk is the first that is not full, so it may be empty.</summary>
    /// <returns>The size of the plain file.</returns>
    public static long Encrypt(ReadOnlySpan<byte> key, Stream source, Stream target)
    {
        using var cipher = new AesGcm(key, Aead.TagSize);
        var buffer = new byte[ChunkSize + Aead.TagSize];
        for (var number = 0L; ; number++)
        {
            var length = source.ReadAtLeast(buffer.AsSpan(0, ChunkSize), ChunkSize, throwOnEndOfStream: false);
            var chunk = buffer.AsSpan(0, length);
            cipher.Encrypt(BuildNonce(number, length), chunk, chunk, buffer.AsSpan(length, Aead.TagSize));
            target.Write(buffer, 0, length + Aead.TagSize);
            if (length < ChunkSize) return (number * ChunkSize) + length;
        }
    }

    /// <exception cref="MalformedException">The file is altered or cut. The target may have its first chunks.</exception>
    public static void Decrypt(ReadOnlySpan<byte> key, Stream source, Stream target)
    {
        using var cipher = new AesGcm(key, Aead.TagSize);
        var buffer = new byte[ChunkSize + Aead.TagSize];
        for (var number = 0L; ; number++)
        {
            var length = source.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) - Aead.TagSize;
            if (length < 0) throw new MalformedException("the attachment is cut short");
            var chunk = buffer.AsSpan(0, length);
            try
            {
                cipher.Decrypt(BuildNonce(number, length), chunk, buffer.AsSpan(length, Aead.TagSize), chunk);
            }
            catch (AuthenticationTagMismatchException)
            {
                throw new MalformedException("the attachment does not match its key");
            }

            target.Write(chunk);
            if (length < ChunkSize) return;
        }
    }

    private static byte[] BuildNonce(long number, int length)
    {
        var nonce = new byte[Aead.NonceSize];
        BinaryPrimitives.WriteInt64BigEndian(nonce.AsSpan(3), number);
        nonce[^1] = length < ChunkSize ? (byte)1 : (byte)0;
        return nonce;
    }
}
