using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Protocol.Content;

public sealed class FileTreeTests
{
    private const long Leaf = UnixFs.LeafBytes;

    private static readonly Cid Some = Cid.Of(CidCodec.Raw, "some"u8);
    private static readonly Cid SomeNode = Some with { Codec = CidCodec.DagPb };

    [Theory]
    [InlineData("", "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku")]
    [InlineData("hello world", "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e")]
    public void A_small_file_has_its_published_CID(string text, string cid) =>
        Assert.Equal(Cid.Parse(cid), new SampleFile(System.Text.Encoding.ASCII.GetBytes(text)).Cid);

    /// <summary>RFC 3720 §B.4, and the check value of the CRC catalogue.</summary>
    [Fact]
    public void A_parts_checksum_is_CRC_32C() =>
        Assert.Equal([0x8A9136AAu, 0xE3069283u], [Part.Checksum(new byte[32]), Part.Checksum("123456789"u8)]);

    [Theory]
    [InlineData(Leaf + 1)]
    [InlineData(1_024 * Leaf)]
    [InlineData((1_024 * Leaf) + 1)]
    [InlineData(UnixFs.MaxFileBytes)]
    public void A_tree_verifies_from_its_nodes_and_the_path_of_its_last_leaf_proves_that_leaf(long size)
    {
        var last = UnixFs.LeafCount(size) - 1;
        var bytes = new byte[UnixFs.LeafSize(size, last)];
        var tree = new FileTree(size, [.. Enumerable.Range(0, last).Select(i => Hash256.Of(BitConverter.GetBytes(i))), Hash256.Of(bytes)]);

        Assert.Equal(tree.Leaves, FileTree.Verify(tree.Cid, size, tree.Nodes).Leaves);
        Assert.Equal(last, LeafProof.Verify(tree.Cid, LeafProof.Of(tree, last, bytes, default)!).Single().Leaf);
        Assert.InRange(tree.Nodes.Sum(node => node.Length + 4), 0, (4 << 20) - 1_024);
        Assert.Throws<MalformedException>(() => FileTree.Verify(tree.Cid, size - 1, tree.Nodes));
        Assert.Throws<MalformedException>(() => FileTree.Verify(SomeNode, size, tree.Nodes));
    }

    [Fact]
    public void Hostile_nodes_are_refused_with_their_reason()
    {
        Refused("more than 64 GiB", new FileNode([.. Enumerable.Repeat(new FileLink(SomeNode, 1L << 50, 1), 1_024)]).ToBytes());
        Refused("at most 65536", new FileNode([.. Enumerable.Repeat(new FileLink(Some, 1, 1), 1_000_000)]).ToBytes());
        Refused("1025 links", new FileNode([.. Enumerable.Repeat(new FileLink(Some, Leaf, Leaf), 1_025)]).ToBytes());
        Refused("do not have the sizes", new FileNode([new(Some, 5, 5), new(Some, 5, 5)]).ToBytes());
        var wrongSum = new FileNode([new(Some, Leaf, Leaf), new(Some, 5, 5)]).ToBytes();
        wrongSum[^1]++;
        Refused("do not add up", wrongSum);

        static void Refused(string reason, byte[] block) => Assert.Contains(
            reason, Assert.Throws<MalformedException>(() => FileNode.FromBytes(block)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Ten_thousand_levels_are_no_file()
    {
        var (cid, path) = (Some, new List<byte[]>());
        while (path.Count < 10_000)
        {
            path.Insert(0, new FileNode([new(cid, 4, 4)]).ToBytes());
            cid = Cid.Of(CidCodec.DagPb, path[0]);
        }

        var proof = new V1.MerkleProof { Path = { path.Select(ByteString.CopyFrom) }, Data = ByteString.CopyFromUtf8("some") };
        var message = new V1.ContentVerification { Cid = $"{cid}", MerkleRoot = $"{cid.Digest}", Size = 4, Proofs = { proof } };
        Assert.Throws<MalformedException>(() => FileTree.Verify(cid, 4, path));
        Assert.Contains(
            "10000 nodes", Assert.Throws<MalformedException>(() => LeafProof.Verify(cid, message)).Message, StringComparison.Ordinal);
    }

    [SeededProperty(cases: 300)]
    public void A_changed_proof_is_refused_or_proves_the_true_bytes(int seed)
    {
        var last = "Grüße aus dem letzten Blatt"u8.ToArray();
        var tree = new FileTree((2 * Leaf) + last.Length, [Some.Digest, Some.Digest, Hash256.Of(last)]);
        var proof = LeafProof.Of(tree, 2, last, (V1.ContentEncoding)((uint)seed % 3))!;
        Assert.Equal(last, LeafProof.Verify(tree.Cid, proof).Single().Bytes);

        var failure = Record.Exception(() =>
        {
            var changed = V1.ContentVerification.Parser.ParseFrom(Mutation.Of(proof.ToByteArray(), new Random(seed)));
            Assert.All(LeafProof.Verify(tree.Cid, changed), proven => Assert.Equal((2, last), proven, (a, b) =>
                a.Item1 == b.Item1 && a.Item2.SequenceEqual(b.Item2)));
            Assert.Equal((ulong)tree.Size, changed.Size);
        });

        Assert.True(failure is null or MalformedException or InvalidProtocolBufferException, $"{failure}");
    }
}
