namespace Vivim.Mls;

/// <summary>
/// The secrets that a member keeps for the whole epoch (RFC 9420 §8). No message key can be derived from them: the
/// epoch secret is dropped at once, and the encryption secret lives on only in the <see cref="SecretTree"/>.
/// </summary>
internal sealed record EpochSecrets(
    byte[] SenderDataSecret, byte[] MembershipKey, byte[] EpochAuthenticator, byte[] InitSecret)
{
    public static EpochSecrets Derive(byte[] epochSecret) => new(
        CipherSuite.DeriveSecret(epochSecret, "sender data"u8),
        CipherSuite.DeriveSecret(epochSecret, "membership"u8),
        CipherSuite.DeriveSecret(epochSecret, "authentication"u8),
        CipherSuite.DeriveSecret(epochSecret, "init"u8));

    public static byte[] DeriveEncryptionSecret(byte[] epochSecret) =>
        CipherSuite.DeriveSecret(epochSecret, "encryption"u8);

    public static byte[] DeriveConfirmationKey(byte[] epochSecret) =>
        CipherSuite.DeriveSecret(epochSecret, "confirm"u8);

    public static EpochSecrets Read(ref TlsReader reader) => new(
        CipherSuite.ReadSecret(ref reader),
        CipherSuite.ReadSecret(ref reader),
        CipherSuite.ReadSecret(ref reader),
        CipherSuite.ReadSecret(ref reader));

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(SenderDataSecret);
        writer.WriteOpaque(MembershipKey);
        writer.WriteOpaque(EpochAuthenticator);
        writer.WriteOpaque(InitSecret);
    }
}
