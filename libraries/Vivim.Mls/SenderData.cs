namespace Vivim.Mls;

/// <summary>Tells the receivers of a PrivateMessage which key and nonce protect it (RFC 9420 §6.3.2).</summary>
internal sealed record SenderData(int Sender, uint Generation, byte[] ReuseGuard)
{
    public const int ReuseGuardSize = 4;

    /// <summary>Derives the key that protects the sender data, from a sample of the content's ciphertext.</summary>
    public static AeadKey DeriveKey(byte[] senderDataSecret, ReadOnlySpan<byte> ciphertext) =>
        CipherSuite.DeriveAeadKey(senderDataSecret, ciphertext[..Math.Min(ciphertext.Length, CipherSuite.HashSize)]);

    public static SenderData Read(ref TlsReader reader) =>
        new(reader.ReadIndex(), reader.ReadUInt32(), reader.ReadBytes(ReuseGuardSize));

    public void Write(TlsWriter writer)
    {
        writer.WriteIndex(Sender);
        writer.WriteUInt32(Generation);
        writer.WriteBytes(ReuseGuard);
    }

    /// <summary>
    /// Mixes the reuse guard into the nonce, in case the sender lost its state and repeats a key (§6.3.1).
    /// </summary>
    public AeadKey Guard(AeadKey key)
    {
        byte[] nonce = [.. key.Nonce];
        for (var i = 0; i < ReuseGuardSize; i++)
        {
            nonce[i] ^= ReuseGuard[i];
        }

        return key with { Nonce = nonce };
    }
}
