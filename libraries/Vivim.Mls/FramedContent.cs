namespace Vivim.Mls;

internal enum ContentType : byte
{
    Application = 1,
    Proposal = 2,
    Commit = 3,
}

internal enum SenderType : byte
{
    Member = 1,
    External = 2,
    NewMemberProposal = 3,
    NewMemberCommit = 4,
}

/// <summary>What a message carries: application data, a proposal or a commit.</summary>
internal abstract record MessageBody
{
    public abstract ContentType ContentType { get; }

    public static MessageBody Read(ref TlsReader reader, ContentType type) => type switch
    {
        ContentType.Application => new ApplicationData(reader.ReadOpaque()),
        ContentType.Proposal => Proposal.Read(ref reader),
        ContentType.Commit => Commit.Read(ref reader),
        _ => throw new MlsException($"unknown content type {type}"),
    };

    public abstract void Write(TlsWriter writer);
}

internal sealed record ApplicationData(byte[] Data) : MessageBody
{
    public override ContentType ContentType => ContentType.Application;

    public override void Write(TlsWriter writer) => writer.WriteOpaque(Data);
}

/// <summary>A message body with its group, its epoch and the leaf index of its sender (RFC 9420 §6).</summary>
internal sealed record FramedContent(byte[] GroupId, ulong Epoch, int Sender, byte[] AuthenticatedData, MessageBody Body)
{
    public static FramedContent Read(ref TlsReader reader) => new(
        GroupId: reader.ReadOpaque(),
        Epoch: reader.ReadUInt64(),
        Sender: ReadSender(ref reader),
        AuthenticatedData: reader.ReadOpaque(),
        Body: ReadBody(ref reader));

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(GroupId);
        writer.WriteUInt64(Epoch);
        writer.WriteByte((byte)SenderType.Member);
        writer.WriteIndex(Sender);
        writer.WriteOpaque(AuthenticatedData);
        writer.WriteByte((byte)Body.ContentType);
        Body.Write(writer);
    }

    private static int ReadSender(ref TlsReader reader) => (SenderType)reader.ReadByte() switch
    {
        SenderType.Member => reader.ReadIndex(),
        SenderType.External => throw MlsException.Unsupported("external senders"),
        SenderType.NewMemberProposal => throw MlsException.Unsupported("external proposals of new members"),
        SenderType.NewMemberCommit => throw MlsException.Unsupported("external commits"),
        var type => throw new MlsException($"unknown sender type {type}"),
    };

    private static MessageBody ReadBody(ref TlsReader reader)
    {
        var type = (ContentType)reader.ReadByte();
        return MessageBody.Read(ref reader, type);
    }
}
