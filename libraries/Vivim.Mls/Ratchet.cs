namespace Vivim.Mls;

/// <summary>A sender's symmetric ratchet at the first generation that has not been used (RFC 9420 §9.1).</summary>
internal sealed record Ratchet(byte[] Secret, uint Generation)
{
    public static Ratchet Read(ref TlsReader reader) => new(CipherSuite.ReadSecret(ref reader), reader.ReadUInt32());

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(Secret);
        writer.WriteUInt32(Generation);
    }

    public AeadKey DeriveKey() => new(
        CipherSuite.DeriveTreeSecret(Secret, "key"u8, Generation, AeadKey.KeySize),
        CipherSuite.DeriveTreeSecret(Secret, "nonce"u8, Generation, AeadKey.NonceSize));

    public Ratchet Advance()
    {
        if (Generation == uint.MaxValue) throw new MlsException("the sender has no more generations in this epoch");
        var next = CipherSuite.DeriveTreeSecret(Secret, "secret"u8, Generation, CipherSuite.HashSize);
        return new Ratchet(next, Generation + 1);
    }

    /// <summary>Skips to a generation. Messages arrive in order, so the skipped keys are not kept.</summary>
    public Ratchet AdvanceTo(uint generation)
    {
        if (generation < Generation)
            throw new MlsException($"generation {generation} is a replay, or older than a message already received");
        if (generation - Generation > Limits.MaxGenerationGap)
            throw new MlsException($"generation {generation} skips more than {Limits.MaxGenerationGap} messages");

        var ratchet = this;
        while (ratchet.Generation < generation) ratchet = ratchet.Advance();
        return ratchet;
    }
}
