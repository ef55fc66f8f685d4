namespace Vivim.Mls;

/// <summary>Processes another member's commit (RFC 9420 §12.4.2).</summary>
internal static class CommitProcessor
{
    /// <summary>Processes a commit whose message has been authenticated.</summary>
    /// <returns>The state of the next epoch, or null if the commit removes this member.</returns>
    public static GroupState? Process(GroupState state, AuthenticatedContent signed)
    {
        var commit = (Commit)signed.Content.Body;
        var committer = signed.Content.Sender;
        var proposals = new ProposalList(state, committer, commit.Proposals);
        var (tree, added) = proposals.Apply();
        if (commit.Path is not { } path)
        {
            if (proposals.RequiresPath) throw new MlsException("the commit needs an update path");
            return Confirm(state, signed, tree, newKeys: [], commitSecret: new byte[CipherSuite.HashSize]);
        }

        path.Leaf.ValidateSuccessorOf(state.Tree.GetLeaf(committer));
        var treeKem = new TreeKem(tree, state.Context.IncrementEpoch(), committer, added.Select(member => member.Leaf));
        treeKem.Merge(path);

        // A removed member gets no path secret, so it cannot check the confirmation tag.
        if (proposals.Removes(state.Own.Index)) return null;

        var secrets = treeKem.Decrypt(path, state.Own.Index, state.Own.Keys);
        return Confirm(state, signed, tree, secrets.KeyPairs, secrets.CommitSecret);
    }

    private static GroupState Confirm(
        GroupState state,
        AuthenticatedContent signed,
        RatchetTree tree,
        IEnumerable<HpkeKeyPair> newKeys,
        byte[] commitSecret)
    {
        var (next, _) = state.Advance(signed, tree, newKeys, commitSecret);
        next.VerifyConfirmationTag(signed.ConfirmationTag);
        return next;
    }
}
