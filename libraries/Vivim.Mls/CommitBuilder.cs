namespace Vivim.Mls;

/// <summary>Creates a commit with an update path, and its Welcome (RFC 9420 §12.4.1).</summary>
internal static class CommitBuilder
{
    public static (GroupState Next, byte[] Commit, byte[]? Welcome) Build(
        GroupState state, IReadOnlyList<KeyPackage> adds, IReadOnlyList<int> removes)
    {
        ProposalOrRef[] proposals =
        [
            .. removes.Select(leaf => new ProposalOrRef.ByValue(new RemoveProposal(leaf))),
            .. adds.Select(package => new ProposalOrRef.ByValue(new AddProposal(package))),
        ];
        var (tree, added) = new ProposalList(state, state.Own.Index, proposals).Apply();

        using var signer = new Signer(state.Own.SignatureSeed);
        var addedLeaves = added.Select(member => member.Leaf);
        var treeKem = new TreeKem(tree, state.Context.IncrementEpoch(), state.Own.Index, addedLeaves);
        var (path, leafKeys, secrets) = treeKem.Create(signer);
        var signed = MessageProtection.Sign(state, WireFormat.PublicMessage, new Commit(proposals, path), signer);
        var (next, schedule) = state.Advance(signed, tree, [leafKeys, .. secrets.KeyPairs], secrets.CommitSecret);
        var commit = MessageProtection.ProtectPublic(state, signed with { ConfirmationTag = next.ConfirmationTag });
        if (added.Count == 0) return (next, commit, null);

        var newMembers = added.Select(member => (member.KeyPackage, (byte[]?)secrets.GetSecretFor(member.Leaf)));
        return (next, commit, Welcome.Create(CreateGroupInfo(next, signer), schedule, newMembers).Encode());
    }

    public static GroupInfo CreateGroupInfo(GroupState state, Signer signer)
    {
        var tree = new Extension(ExtensionType.RatchetTree, TlsWriter.Encode(state.Tree.Write));
        return new GroupInfo(state.Context, [tree], state.ConfirmationTag, state.Own.Index, Signature: []).Sign(signer);
    }
}
