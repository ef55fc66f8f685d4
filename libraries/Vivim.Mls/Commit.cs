namespace Vivim.Mls;

/// <summary>An entry of a commit: a proposal of the committer, or a reference to one that was sent before.</summary>
internal abstract record ProposalOrRef
{
    private const byte ValueType = 1;
    private const byte ReferenceType = 2;

    public static ProposalOrRef Read(ref TlsReader reader) => reader.ReadByte() switch
    {
        ValueType => new ByValue(Proposal.Read(ref reader)),
        ReferenceType => new ByReference(reader.ReadOpaque()),
        var type => throw new MlsException($"unknown ProposalOrRef type {type}"),
    };

    public abstract void Write(TlsWriter writer);

    public sealed record ByValue(Proposal Proposal) : ProposalOrRef
    {
        public override void Write(TlsWriter writer)
        {
            writer.WriteByte(ValueType);
            Proposal.Write(writer);
        }
    }

    public sealed record ByReference(byte[] Reference) : ProposalOrRef
    {
        public override void Write(TlsWriter writer)
        {
            writer.WriteByte(ReferenceType);
            writer.WriteOpaque(Reference);
        }
    }
}

/// <summary>The message that applies proposals and starts the next epoch (RFC 9420 §12.4).</summary>
internal sealed record Commit(ProposalOrRef[] Proposals, UpdatePath? Path) : MessageBody
{
    public override ContentType ContentType => ContentType.Commit;

    public static Commit Read(ref TlsReader reader) =>
        new(reader.ReadList(ProposalOrRef.Read, Limits.MaxProposals), reader.ReadOptional(UpdatePath.Read));

    public override void Write(TlsWriter writer)
    {
        writer.WriteList(Proposals, proposal => proposal.Write(writer));
        writer.WriteOptional(Path, path => path.Write(writer));
    }
}
