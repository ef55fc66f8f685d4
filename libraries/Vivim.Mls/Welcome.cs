namespace Vivim.Mls;

/// <summary>What one new member needs to enter the key schedule and the tree.</summary>
/// <param name="PathSecret">
/// For the lowest node above both that member and the committer, if the commit has a path.
/// </param>
internal sealed record GroupSecrets(byte[] JoinerSecret, byte[]? PathSecret)
{
    public static GroupSecrets Read(ref TlsReader reader)
    {
        var secrets = new GroupSecrets(CipherSuite.ReadSecret(ref reader), reader.ReadOptional(CipherSuite.ReadSecret));
        return reader.ReadLength() == 0 ? secrets : throw MlsException.Unsupported("PSKs in a Welcome");
    }

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(JoinerSecret);
        writer.WriteOptional(PathSecret, secret => writer.WriteOpaque(secret));
        writer.WriteLength(0); // The list of PSKs.
    }
}

/// <summary>The group secrets for the key package whose reference is <paramref name="NewMember"/>.</summary>
internal sealed record EncryptedGroupSecrets(byte[] NewMember, HpkeCiphertext Ciphertext)
{
    public static EncryptedGroupSecrets Read(ref TlsReader reader) =>
        new(reader.ReadOpaque(), HpkeCiphertext.Read(ref reader));

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(NewMember);
        Ciphertext.Write(writer);
    }
}

/// <summary>The message that lets the members whom a commit adds join its epoch (RFC 9420 §12.4.3.1).</summary>
internal sealed record Welcome(EncryptedGroupSecrets[] Secrets, byte[] EncryptedGroupInfo)
{
    public static Welcome Create(
        GroupInfo info, KeySchedule schedule, IEnumerable<(KeyPackage Package, byte[]? PathSecret)> newMembers)
    {
        var encryptedGroupInfo = DeriveKey(schedule).Seal(aad: [], TlsWriter.Encode(info.Write));
        var hpke = SetUpHpke(encryptedGroupInfo);
        var entries = new List<EncryptedGroupSecrets>();
        foreach (var (package, pathSecret) in newMembers)
        {
            var secrets = TlsWriter.Encode(new GroupSecrets(schedule.JoinerSecret, pathSecret).Write);
            entries.Add(new EncryptedGroupSecrets(package.Reference, hpke.Seal(package.InitKey, aad: [], secrets)));
        }

        return new Welcome([.. entries], encryptedGroupInfo);
    }

    public static Welcome Decode(ReadOnlySpan<byte> message) => MlsMessage.Decode(message, WireFormat.Welcome, Read);

    public byte[] Encode() => MlsMessage.Encode(WireFormat.Welcome, writer =>
    {
        writer.WriteUInt16(CipherSuite.Id);
        writer.WriteList(Secrets, entry => entry.Write(writer));
        writer.WriteOpaque(EncryptedGroupInfo);
    });

    /// <summary>Returns null if the Welcome is not addressed to the package.</summary>
    public GroupSecrets? DecryptSecrets(KeyPackage package, byte[] initPrivateKey)
    {
        if (Array.Find(Secrets, entry => entry.NewMember.SequenceEqual(package.Reference)) is not { } found) return null;
        var plaintext = SetUpHpke(EncryptedGroupInfo).Open(initPrivateKey, found.Ciphertext, aad: []);
        return TlsReader.Decode(plaintext, GroupSecrets.Read);
    }

    public GroupInfo DecryptGroupInfo(KeySchedule schedule) =>
        TlsReader.Decode(DeriveKey(schedule).Open(aad: [], EncryptedGroupInfo), GroupInfo.Read);

    private static Welcome Read(ref TlsReader reader)
    {
        CipherSuite.ReadId(ref reader);
        return new Welcome(reader.ReadList(EncryptedGroupSecrets.Read, Limits.MaxMembers), reader.ReadOpaque());
    }

    private static AeadKey DeriveKey(KeySchedule schedule) =>
        CipherSuite.DeriveAeadKey(schedule.DeriveWelcomeSecret(), context: []);

    private static HpkeSchedule SetUpHpke(byte[] encryptedGroupInfo) =>
        CipherSuite.SetUpHpke("Welcome"u8, encryptedGroupInfo);
}
