namespace Vivim.Mls;

/// <summary>Joins a group from a Welcome (RFC 9420 §12.4.3.1).</summary>
internal static class WelcomeProcessor
{
    /// <summary>Returns the new member's state, or null if the Welcome is not addressed to this key package.</summary>
    public static GroupState? Process(Welcome welcome, KeyPackageSecrets package)
    {
        if (welcome.DecryptSecrets(package.KeyPackage, package.InitPrivateKey) is not { } secrets) return null;
        var schedule = new KeySchedule(secrets.JoinerSecret);
        var info = welcome.DecryptGroupInfo(schedule);
        info.Context.ValidateExtensions();

        var tree = info.DecodeTree();
        info.VerifySignature(tree.GetLeaf(info.SignerIndex).SignatureKey);
        if (!tree.Hash().SequenceEqual(info.Context.TreeHash))
            throw new MlsException("the ratchet tree does not match the group's tree hash");
        TreeValidator.Validate(tree, info.Context.GroupId);

        var leaf = FindOwnLeaf(tree, package.KeyPackage.Leaf);
        if (leaf == info.SignerIndex) throw new MlsException("the Welcome names the new member as its signer");
        var keys = new PrivateKeys([package.LeafKeys]);
        if (secrets.PathSecret is { } pathSecret)
            keys = keys.Add(PathSecrets.Receive(tree, info.SignerIndex, leaf, pathSecret).KeyPairs);
        ValidateKeys(tree, leaf, keys);

        var own = new OwnLeaf(leaf, package.SignatureSeed, keys);
        var state = GroupState.StartEpoch(info.Context, tree, own, schedule.DeriveEpochSecret(info.Context));
        state.VerifyConfirmationTag(info.ConfirmationTag);
        return state;
    }

    private static int FindOwnLeaf(RatchetTree tree, LeafNode own)
    {
        var encoded = TlsWriter.Encode(own.Write);
        foreach (var leaf in tree.Members)
        {
            if (TlsWriter.Encode(tree.GetLeaf(leaf).Write).SequenceEqual(encoded)) return leaf;
        }

        throw new MlsException("the ratchet tree does not hold the key package's leaf");
    }

    /// <summary>
    /// Without the key of a node at which it counts as merged, the member could not follow later commits.
    /// </summary>
    private static void ValidateKeys(RatchetTree tree, int leaf, PrivateKeys keys)
    {
        foreach (var index in TreeMath.DirectPath(leaf, tree.LeafCount))
        {
            if (tree.Nodes[index] is not ParentNode parent || parent.UnmergedLeaves.Contains(leaf)) continue;
            if (keys.Find(parent.EncryptionKey) is null)
                throw new MlsException($"the Welcome has no path secret for node {index}");
        }
    }
}
