namespace Vivim.Mls;

/// <summary>The key schedule of one epoch, from its joiner secret on (RFC 9420 §8).</summary>
internal sealed class KeySchedule(byte[] joinerSecret, byte[] pskSecret)
{
    private readonly byte[] memberSecret = CipherSuite.Extract(joinerSecret, pskSecret);

    /// <summary>Starts the schedule of an epoch without PSKs, whose PSK secret is all zero (§8.4).</summary>
    public KeySchedule(byte[] joinerSecret)
        : this(joinerSecret, new byte[CipherSuite.HashSize])
    {
    }

    public byte[] JoinerSecret => joinerSecret;

    public static byte[] DeriveJoinerSecret(byte[] initSecret, byte[] commitSecret, GroupContext context) =>
        CipherSuite.ExpandWithLabel(
            CipherSuite.Extract(initSecret, commitSecret), "joiner"u8, context.Encode(), CipherSuite.HashSize);

    public byte[] DeriveWelcomeSecret() => CipherSuite.DeriveSecret(memberSecret, "welcome"u8);

    public byte[] DeriveEpochSecret(GroupContext context) =>
        CipherSuite.ExpandWithLabel(memberSecret, "epoch"u8, context.Encode(), CipherSuite.HashSize);
}
