namespace Vivim.Mls;

/// <summary>What a client supports (RFC 9420 §7.2). Unknown values, GREASE among them, are kept and ignored.</summary>
internal sealed record Capabilities(
    ushort[] Versions, ushort[] CipherSuites, ushort[] Extensions, ushort[] Proposals, ushort[] Credentials)
{
    /// <summary>The capabilities of this implementation.</summary>
    public static Capabilities Own { get; } = new([MlsMessage.Version], [CipherSuite.Id], [], [], [BasicCredential.Type]);

    public static Capabilities Read(ref TlsReader reader) => new(
        ReadCodePoints(ref reader),
        ReadCodePoints(ref reader),
        ReadCodePoints(ref reader),
        ReadCodePoints(ref reader),
        ReadCodePoints(ref reader));

    public static ushort[] ReadCodePoints(ref TlsReader reader) =>
        reader.ReadList((ref list) => list.ReadUInt16(), Limits.MaxCodePoints);

    public void Write(TlsWriter writer)
    {
        writer.WriteList(Versions, writer.WriteUInt16);
        writer.WriteList(CipherSuites, writer.WriteUInt16);
        writer.WriteList(Extensions, writer.WriteUInt16);
        writer.WriteList(Proposals, writer.WriteUInt16);
        writer.WriteList(Credentials, writer.WriteUInt16);
    }

    public bool Supports(ExtensionType type) => Enum.IsDefined(type) || Extensions.Contains((ushort)type);

    public bool Supports(ProposalType type) => Enum.IsDefined(type) || Proposals.Contains((ushort)type);

    /// <summary>
    /// Checks that a leaf with these capabilities fits the group (§7.3). The check is the same for every group,
    /// because <see cref="GroupContext.ValidateExtensions"/> refuses a group that requires more.
    /// </summary>
    public void Validate(Extension[] leafExtensions)
    {
        if (!Versions.Contains(MlsMessage.Version)) throw Lacks("protocol version 1");
        if (!CipherSuites.Contains(CipherSuite.Id)) throw Lacks("cipher suite 0x0001");
        if (!Credentials.Contains(BasicCredential.Type)) throw Lacks("basic credentials");
        foreach (var extension in leafExtensions)
        {
            if (!Supports(extension.Type)) throw Lacks($"its own extension 0x{(ushort)extension.Type:X4}");
        }
    }

    private static MlsException Lacks(string capability) => new($"a leaf's capabilities do not list {capability}");
}
