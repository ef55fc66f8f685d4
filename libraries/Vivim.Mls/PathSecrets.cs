namespace Vivim.Mls;

/// <summary>The chain of secrets along a filtered direct path, from one of its nodes upwards (RFC 9420 §7.4).</summary>
internal sealed class PathSecrets
{
    private readonly List<PathStep> path;
    private readonly List<byte[]> secrets = [];
    private readonly List<HpkeKeyPair> keyPairs = [];

    public PathSecrets(IEnumerable<PathStep> path, byte[] firstSecret)
    {
        this.path = [.. path];
        var secret = firstSecret;
        while (secrets.Count < this.path.Count)
        {
            secrets.Add(secret);
            keyPairs.Add(DhKem.DeriveKeyPair(CipherSuite.DeriveSecret(secret, "node"u8)));
            secret = CipherSuite.DeriveSecret(secret, "path"u8);
        }

        CommitSecret = secret;
    }

    public IReadOnlyList<PathStep> Path => path;

    /// <summary>The key pairs of the nodes of <see cref="Path"/>.</summary>
    public IReadOnlyList<HpkeKeyPair> KeyPairs => keyPairs;

    /// <summary>The secret that follows the top node's.</summary>
    public byte[] CommitSecret { get; }

    /// <summary>
    /// Derives the chain from the path secret that a committer sent to a member, and checks it against the public
    /// keys in the tree.
    /// </summary>
    public static PathSecrets Receive(RatchetTree tree, int sender, int receiver, byte[] pathSecret)
    {
        var shared = tree.GetFilteredDirectPath(sender).Where(step => TreeMath.Covers(step.Node, receiver));
        var chain = new PathSecrets(shared, pathSecret);
        foreach (var (step, pair) in chain.path.Zip(chain.keyPairs))
        {
            if (!pair.PublicKey.SequenceEqual(tree.GetEncryptionKey(step.Node)))
                throw new MlsException($"the path secret does not match the public key of node {step.Node}");
        }

        return chain;
    }

    /// <summary>The secret of the node at a position of <see cref="Path"/>.</summary>
    public byte[] GetSecret(int position) => secrets[position];

    /// <summary>The secret of the lowest node above another member's leaf.</summary>
    public byte[] GetSecretFor(int leaf) => secrets[path.FindIndex(step => TreeMath.Covers(step.Node, leaf))];
}
