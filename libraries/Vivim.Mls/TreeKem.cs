namespace Vivim.Mls;

/// <summary>An update path with the secrets that its sender keeps.</summary>
internal sealed record CreatedPath(UpdatePath UpdatePath, HpkeKeyPair LeafKeys, PathSecrets Secrets);

/// <summary>Creates or processes the update path of one commit (RFC 9420 §7.4 to §7.6, §12.4).</summary>
/// <param name="tree">The tree with the commit's proposals applied. The path is merged into it.</param>
/// <param name="context">The provisional GroupContext, whose tree hash is taken from the merged tree.</param>
/// <param name="sender">The committer's leaf.</param>
/// <param name="addedLeaves">The members that the commit adds. They get their path secret from the Welcome.</param>
internal sealed class TreeKem(RatchetTree tree, GroupContext context, int sender, IEnumerable<int> addedLeaves)
{
    private readonly HashSet<int> addedNodes = [.. addedLeaves.Select(TreeMath.NodeOf)];
    private readonly LeafPosition position = new(context.GroupId, sender);

    /// <summary>
    /// Gives the sender's leaf and direct path fresh keys, and encrypts the path secrets to the others.
    /// </summary>
    public CreatedPath Create(Signer signer)
    {
        var leafKeys = DhKem.GenerateKeyPair();
        var secrets = new PathSecrets(tree.GetFilteredDirectPath(sender), CipherSuite.CreateSecret());
        var parentHash = tree.SetDirectPath(sender, [.. secrets.KeyPairs.Select(pair => pair.PublicKey)]);
        var leaf = tree.GetLeaf(sender)
            .Renew(leafKeys.PublicKey, LeafNodeSource.Commit, parentHash)
            .Sign(signer, position);
        tree.SetLeaf(sender, leaf);

        var hpke = SetUpHpke();
        var nodes = new UpdatePathNode[secrets.Path.Count];
        for (var i = 0; i < nodes.Length; i++)
        {
            var secret = secrets.GetSecret(i);
            var ciphertexts = GetRecipientKeys(secrets.Path[i]).Select(key => hpke.Seal(key, aad: [], secret));
            nodes[i] = new UpdatePathNode(secrets.KeyPairs[i].PublicKey, [.. ciphertexts]);
        }

        return new CreatedPath(new UpdatePath(leaf, nodes), leafKeys, secrets);
    }

    /// <summary>Makes every check of a received path that needs no secret, and merges the path into the tree.</summary>
    public void Merge(UpdatePath path)
    {
        path.Leaf.Validate(LeafNodeSource.Commit, position);
        var encryptionKeys = Array.ConvertAll(path.Nodes, node => node.EncryptionKey);
        foreach (var key in encryptionKeys.Append(path.Leaf.EncryptionKey))
        {
            DhKem.ValidatePublicKey(key);
            if (tree.ContainsEncryptionKey(key)) throw new MlsException("an update path reuses a key of the tree");
        }

        var parentHash = tree.SetDirectPath(sender, encryptionKeys);
        if (!parentHash.SequenceEqual(path.Leaf.ParentHash))
            throw new MlsException("the parent hash in an update path's leaf is wrong");
        tree.SetLeaf(sender, path.Leaf);
        TreeValidator.ValidateUniqueKeys(tree);

        foreach (var (step, node) in tree.GetFilteredDirectPath(sender).Zip(path.Nodes))
        {
            if (node.EncryptedPathSecrets.Length != GetRecipientKeys(step).Count())
                throw new MlsException($"an update path has the wrong number of ciphertexts for node {step.Node}");
        }
    }

    /// <summary>Decrypts a member's path secret from a path that has been merged.</summary>
    public PathSecrets Decrypt(UpdatePath path, int receiver, PrivateKeys keys)
    {
        var (step, node) = tree.GetFilteredDirectPath(sender).Zip(path.Nodes)
            .First(pair => TreeMath.Covers(pair.First.CopathChild, receiver));
        foreach (var (key, ciphertext) in GetRecipientKeys(step).Zip(node.EncryptedPathSecrets))
        {
            if (keys.Find(key) is not { } keyPair) continue;
            var pathSecret = CipherSuite.RequireSecret(SetUpHpke().Open(keyPair.PrivateKey, ciphertext, aad: []));
            return PathSecrets.Receive(tree, sender, receiver, pathSecret);
        }

        throw new MlsException("an update path is not encrypted to any key of this member");
    }

    private IEnumerable<byte[]> GetRecipientKeys(PathStep step) =>
        tree.Resolve(step.CopathChild).Where(node => !addedNodes.Contains(node)).Select(tree.GetEncryptionKey);

    private HpkeSchedule SetUpHpke() =>
        CipherSuite.SetUpHpke("UpdatePathNode"u8, (context with { TreeHash = tree.Hash() }).Encode());
}
