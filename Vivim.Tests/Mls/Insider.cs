using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>A member who signs whatever it is given, so that tests reach the checks behind the signatures.</summary>
internal sealed class Insider(MlsGroup group)
{
    public GroupState State { get; } = group.State;

    public LeafNode Leaf => State.Tree.GetLeaf(State.Own.Index);

    public static ProposalOrRef[] ByValue(params Proposal[] proposals) =>
        [.. proposals.Select(proposal => new ProposalOrRef.ByValue(proposal))];

    /// <summary>Creates a key package with a changed leaf, and with valid signatures.</summary>
    public static KeyPackage CreatePackage(
        Func<LeafNode, LeafNode> change, byte[]? initKey = null, Extension[]? extensions = null)
    {
        var secrets = TestGroup.CreatePackage();
        using var signer = new Signer(secrets.SignatureSeed);
        var leaf = change(secrets.KeyPackage.Leaf).Sign(signer, new LeafPosition([], 0));
        return KeyPackage.Create(initKey ?? secrets.KeyPackage.InitKey, leaf, extensions ?? [], signer);
    }

    public LeafNode SignLeaf(LeafNode leaf, int? index = null)
    {
        using var signer = new Signer(State.Own.SignatureSeed);
        return leaf.Sign(signer, State.GetPosition(index ?? State.Own.Index));
    }

    public AuthenticatedContent Sign(MessageBody body, WireFormat format = WireFormat.PublicMessage)
    {
        using var signer = new Signer(State.Own.SignatureSeed);
        return MessageProtection.Sign(State, format, body, signer);
    }

    public byte[] Protect(AuthenticatedContent signed) => signed.WireFormat == WireFormat.PublicMessage
        ? MessageProtection.ProtectPublic(State, signed)
        : MessageProtection.ProtectPrivate(State, signed).Message;

    /// <summary>Sends a body with a valid signature and membership tag. A commit gets an empty confirmation tag.</summary>
    public byte[] Send(MessageBody body, WireFormat format = WireFormat.PublicMessage) => Protect(Sign(body, format));

    /// <summary>Encrypts any bytes as a PrivateMessageContent.</summary>
    public byte[] Encrypt(FramedContent header, byte[] plaintext)
    {
        var key = State.SecretTree.TakeKey(header.Sender, header.Body.ContentType);
        return PrivateMessage.Encrypt(header, plaintext, key, State.Secrets.SenderDataSecret).Encode();
    }

    /// <summary>Creates a valid commit in a form that <see cref="MlsGroup.Commit"/> does not send.</summary>
    public (byte[] Message, MlsGroup Next) Commit(ProposalOrRef[] proposals, WireFormat format, bool hasPath)
    {
        var (tree, added) = new ProposalList(State, State.Own.Index, proposals).Apply();
        using var signer = new Signer(State.Own.SignatureSeed);
        var treeKem =
            new TreeKem(tree, State.Context.IncrementEpoch(), State.Own.Index, added.Select(member => member.Leaf));
        var path = hasPath ? treeKem.Create(signer) : null;
        var signed = Sign(new Commit(proposals, path?.UpdatePath), format);
        var (next, _) = State.Advance(
            signed, tree, newKeys: [], path?.Secrets.CommitSecret ?? new byte[CipherSuite.HashSize]);
        return (Protect(signed with { ConfirmationTag = next.ConfirmationTag }), new MlsGroup(next));
    }
}
