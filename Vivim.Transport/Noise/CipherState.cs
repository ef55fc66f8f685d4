using System.Buffers.Binary;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Noise;

/// <summary>A key and its counting nonce, for ChaCha20-Poly1305 in one direction (Noise §5.1, §12.3).</summary>
internal sealed class CipherState(ReadOnlySpan<byte> key) : IDisposable
{
    /// <summary>A ciphertext is this much longer than its plaintext.</summary>
    public const int TagBytes = 16;

    private readonly ChaCha20Poly1305 cipher = new(key);
    private readonly byte[] nonce = new byte[12];
    private ulong count;

    /// <summary>Writes the ciphertext and its tag to the start of <paramref name="into"/>.</summary>
    public void Encrypt(ReadOnlySpan<byte> plaintext, Span<byte> into, ReadOnlySpan<byte> associated = default) =>
        cipher.Encrypt(NextNonce(), plaintext, into[..plaintext.Length], into.Slice(plaintext.Length, TagBytes), associated);

    /// <summary>Decrypts in place.</summary>
    /// <returns>The length of the plaintext.</returns>
    /// <exception cref="MalformedException">The message was not encrypted with this key and nonce.</exception>
    public int Decrypt(Span<byte> message, ReadOnlySpan<byte> associated = default)
    {
        if (message.Length < TagBytes) throw new MalformedException("a Noise message is shorter than its tag");
        try
        {
            cipher.Decrypt(NextNonce(), message[..^TagBytes], message[^TagBytes..], message[..^TagBytes], associated);
            return message.Length - TagBytes;
        }
        catch (CryptographicException)
        {
            throw new MalformedException("a Noise message cannot be decrypted");
        }
    }

    public void Dispose() => cipher.Dispose();

    private byte[] NextNonce()
    {
        BinaryPrimitives.WriteUInt64LittleEndian(nonce.AsSpan(4), checked(count++));
        return nonce;
    }
}
