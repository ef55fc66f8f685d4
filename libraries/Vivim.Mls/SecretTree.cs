using System.Collections.Immutable;

namespace Vivim.Mls;

/// <summary>The key of one message, and the secret tree from which that key can no longer be derived.</summary>
internal sealed record MessageKey(AeadKey Key, uint Generation, SecretTree Remainder);

/// <summary>
/// Derives the senders' keys of an epoch on demand (RFC 9420 §9), and drops each secret once it has been used (§9.2).
/// It is immutable, so a message that turns out to be invalid consumes nothing.
/// </summary>
internal sealed class SecretTree
{
    private readonly int leafCount;

    /// <summary>The secrets of the nodes that have not been expanded, by node index.</summary>
    private readonly ImmutableSortedDictionary<int, byte[]> secrets;

    /// <summary>The ratchets of the leaves that have been expanded, by leaf index.</summary>
    private readonly ImmutableSortedDictionary<int, LeafRatchets> ratchets;

    private SecretTree(
        int leafCount,
        ImmutableSortedDictionary<int, byte[]> secrets,
        ImmutableSortedDictionary<int, LeafRatchets> ratchets)
    {
        this.leafCount = leafCount;
        this.secrets = secrets;
        this.ratchets = ratchets;
    }

    public static SecretTree Create(byte[] encryptionSecret, int leafCount) => new(
        leafCount,
        ImmutableSortedDictionary<int, byte[]>.Empty.Add(TreeMath.Root(leafCount), encryptionSecret),
        ImmutableSortedDictionary<int, LeafRatchets>.Empty);

    public static SecretTree Read(ref TlsReader reader, int leafCount) =>
        new(leafCount, ReadMap(ref reader, CipherSuite.ReadSecret), ReadMap(ref reader, LeafRatchets.Read));

    public void Write(TlsWriter writer)
    {
        WriteMap(writer, secrets, secret => writer.WriteOpaque(secret));
        WriteMap(writer, ratchets, leaf => leaf.Write(writer));
    }

    /// <summary>Takes a sender's key of the given generation, or its next key if the generation is null.</summary>
    public MessageKey TakeKey(int leaf, ContentType contentType, uint? generation = null)
    {
        var tree = ratchets.ContainsKey(leaf) ? this : Expand(leaf);
        var before = tree.ratchets[leaf];
        var isApplication = contentType == ContentType.Application;
        var ratchet = isApplication ? before.Application : before.Handshake;
        ratchet = ratchet.AdvanceTo(generation ?? ratchet.Generation);

        var next = ratchet.Advance();
        var after = isApplication ? before with { Application = next } : before with { Handshake = next };
        var remainder = new SecretTree(leafCount, tree.secrets, tree.ratchets.SetItem(leaf, after));
        return new MessageKey(ratchet.DeriveKey(), ratchet.Generation, remainder);
    }

    private static byte[] Derive(byte[] secret, ReadOnlySpan<byte> label, ReadOnlySpan<byte> context) =>
        CipherSuite.ExpandWithLabel(secret, label, context, CipherSuite.HashSize);

    private static ImmutableSortedDictionary<int, T> ReadMap<T>(ref TlsReader reader, ReadValue<T> read)
    {
        var map = ImmutableSortedDictionary.CreateBuilder<int, T>();
        foreach (var (index, value) in reader.ReadList((ref list) => (list.ReadIndex(), read(ref list)), Limits.MaxLeaves))
        {
            if (!map.TryAdd(index, value)) throw new MlsException($"a secret tree lists index {index} twice");
        }

        return map.ToImmutable();
    }

    private static void WriteMap<T>(TlsWriter writer, ImmutableSortedDictionary<int, T> map, Action<T> write) =>
        writer.WriteList(map, entry =>
        {
            writer.WriteIndex(entry.Key);
            write(entry.Value);
        });

    /// <summary>Replaces each secret above a leaf by those of its children, and the leaf's by its ratchets.</summary>
    private SecretTree Expand(int leaf)
    {
        var remaining = secrets.ToBuilder();
        foreach (var node in TreeMath.DirectPath(leaf, leafCount).Reverse())
        {
            if (!remaining.Remove(node, out var secret)) continue;
            remaining[TreeMath.Left(node)] = Derive(secret, "tree"u8, "left"u8);
            remaining[TreeMath.Right(node)] = Derive(secret, "tree"u8, "right"u8);
        }

        if (!remaining.Remove(TreeMath.NodeOf(leaf), out var leafSecret))
            throw new MlsException($"the secret tree has no secret for leaf {leaf}");
        var started = new LeafRatchets(
            new Ratchet(Derive(leafSecret, "handshake"u8, []), Generation: 0),
            new Ratchet(Derive(leafSecret, "application"u8, []), Generation: 0));
        return new SecretTree(leafCount, remaining.ToImmutable(), ratchets.Add(leaf, started));
    }

    private sealed record LeafRatchets(Ratchet Handshake, Ratchet Application)
    {
        public static LeafRatchets Read(ref TlsReader reader) =>
            new(Ratchet.Read(ref reader), Ratchet.Read(ref reader));

        public void Write(TlsWriter writer)
        {
            Handshake.Write(writer);
            Application.Write(writer);
        }
    }
}
