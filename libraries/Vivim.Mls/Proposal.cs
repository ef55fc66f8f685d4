namespace Vivim.Mls;

/// <summary>The default proposal types (RFC 9420 §17.4), of which the first three are supported.</summary>
internal enum ProposalType : ushort
{
    Add = 1,
    Update = 2,
    Remove = 3,
    PreSharedKey = 4,
    ReInit = 5,
    ExternalInit = 6,
    GroupContextExtensions = 7,
}

/// <summary>A change to the group that a commit can apply (§12.1).</summary>
internal abstract record Proposal : MessageBody
{
    public sealed override ContentType ContentType => ContentType.Proposal;

    public static Proposal Read(ref TlsReader reader) => (ProposalType)reader.ReadUInt16() switch
    {
        ProposalType.Add => new AddProposal(KeyPackage.Read(ref reader)),
        ProposalType.Update => new UpdateProposal(LeafNode.Read(ref reader)),
        ProposalType.Remove => new RemoveProposal(reader.ReadIndex()),
        ProposalType.PreSharedKey => throw MlsException.Unsupported("PSK proposals"),
        ProposalType.ReInit => throw MlsException.Unsupported("ReInit proposals"),
        ProposalType.ExternalInit => throw MlsException.Unsupported("ExternalInit proposals"),
        ProposalType.GroupContextExtensions => throw MlsException.Unsupported("GroupContextExtensions proposals"),
        var type => throw MlsException.Unsupported($"proposal type 0x{(ushort)type:X4}"),
    };

    /// <summary>Checks the proposal by itself, against the tree of the epoch in which it was sent.</summary>
    public abstract void Validate(RatchetTree tree, LeafPosition sender);
}

internal sealed record AddProposal(KeyPackage KeyPackage) : Proposal
{
    public override void Write(TlsWriter writer)
    {
        writer.WriteUInt16((ushort)ProposalType.Add);
        KeyPackage.Write(writer);
    }

    public override void Validate(RatchetTree tree, LeafPosition sender) => KeyPackage.ValidateExceptLifetime();
}

internal sealed record UpdateProposal(LeafNode Leaf) : Proposal
{
    public override void Write(TlsWriter writer)
    {
        writer.WriteUInt16((ushort)ProposalType.Update);
        Leaf.Write(writer);
    }

    public override void Validate(RatchetTree tree, LeafPosition sender)
    {
        Leaf.Validate(LeafNodeSource.Update, sender);
        Leaf.ValidateSuccessorOf(tree.GetLeaf(sender.LeafIndex));
        if (tree.ContainsEncryptionKey(Leaf.EncryptionKey))
            throw new MlsException("an Update reuses a key of the tree");
    }
}

internal sealed record RemoveProposal(int Removed) : Proposal
{
    public override void Write(TlsWriter writer)
    {
        writer.WriteUInt16((ushort)ProposalType.Remove);
        writer.WriteIndex(Removed);
    }

    public override void Validate(RatchetTree tree, LeafPosition sender)
    {
        if (tree.FindLeaf(Removed) is null)
            throw new MlsException($"leaf {Removed} cannot be removed: it is not a member");
    }
}

/// <summary>A validated proposal that was sent in a message of its own, and waits for a commit to refer to it.</summary>
/// <remarks>
/// Devices neither send nor take such messages. The public test vectors do, and they check how commits are processed.
/// </remarks>
internal sealed record PendingProposal(byte[] Reference, int Sender, Proposal Proposal)
{
    public static PendingProposal Read(ref TlsReader reader) =>
        new(reader.ReadOpaque(), reader.ReadIndex(), Proposal.Read(ref reader));

    public void Write(TlsWriter writer)
    {
        writer.WriteOpaque(Reference);
        writer.WriteIndex(Sender);
        Proposal.Write(writer);
    }
}
