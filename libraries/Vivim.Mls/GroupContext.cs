namespace Vivim.Mls;

/// <summary>The summary of an epoch's state that signatures and the key schedule bind to (RFC 9420 §8.1).</summary>
internal sealed record GroupContext(
    byte[] GroupId, ulong Epoch, byte[] TreeHash, byte[] ConfirmedTranscriptHash, Extension[] Extensions)
{
    public static GroupContext Read(ref TlsReader reader)
    {
        MlsMessage.ReadVersion(ref reader);
        CipherSuite.ReadId(ref reader);
        return new GroupContext(
            GroupId: reader.ReadOpaque(),
            Epoch: reader.ReadUInt64(),
            TreeHash: reader.ReadOpaque(),
            ConfirmedTranscriptHash: reader.ReadOpaque(),
            Extension.ReadList(ref reader));
    }

    public void Write(TlsWriter writer)
    {
        writer.WriteUInt16(MlsMessage.Version);
        writer.WriteUInt16(CipherSuite.Id);
        writer.WriteOpaque(GroupId);
        writer.WriteUInt64(Epoch);
        writer.WriteOpaque(TreeHash);
        writer.WriteOpaque(ConfirmedTranscriptHash);
        Extension.WriteList(writer, Extensions);
    }

    public byte[] Encode() => TlsWriter.Encode(Write);

    /// <summary>Returns the context of the next epoch, still with this epoch's hashes.</summary>
    public GroupContext IncrementEpoch() =>
        Epoch < ulong.MaxValue ? this with { Epoch = Epoch + 1 } : throw new MlsException("the group has no more epochs");

    /// <summary>Checks that a message belongs to this group and epoch.</summary>
    public void ValidateMessage(byte[] groupId, ulong epoch)
    {
        if (!groupId.SequenceEqual(GroupId)) throw new MlsException("the message is for another group");
        if (epoch != Epoch)
            throw new MlsException($"the message is for epoch {epoch}, but the group is in epoch {Epoch}");
    }

    /// <summary>
    /// Refuses a group that needs more than this implementation has. Unlike other extensions, those of the
    /// GroupContext are mandatory for every member (§13.4).
    /// </summary>
    public void ValidateExtensions()
    {
        foreach (var (type, data) in Extensions)
        {
            if (type == ExtensionType.ExternalSenders) throw MlsException.Unsupported("external senders");
            if (type != ExtensionType.RequiredCapabilities)
                throw MlsException.Unsupported($"group context extension 0x{(ushort)type:X4}");
            ValidateRequiredCapabilities(TlsReader.Decode(data, ReadRequiredCapabilities));
        }
    }

    private static Capabilities ReadRequiredCapabilities(ref TlsReader reader) => new(
        Versions: [],
        CipherSuites: [],
        Extensions: Capabilities.ReadCodePoints(ref reader),
        Proposals: Capabilities.ReadCodePoints(ref reader),
        Credentials: Capabilities.ReadCodePoints(ref reader));

    private static void ValidateRequiredCapabilities(Capabilities required)
    {
        foreach (var type in required.Extensions)
        {
            if (!Capabilities.Own.Supports((ExtensionType)type)) throw Unsupported($"extension type 0x{type:X4}");
        }

        foreach (var type in required.Proposals)
        {
            if (!Capabilities.Own.Supports((ProposalType)type)) throw Unsupported($"proposal type 0x{type:X4}");
        }

        foreach (var type in required.Credentials)
        {
            if (type != BasicCredential.Type) throw Unsupported(BasicCredential.Describe(type));
        }

        static MlsException Unsupported(string name) => MlsException.Unsupported($"the required capability {name}");
    }
}
