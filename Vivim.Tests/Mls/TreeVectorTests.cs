using System.Text.Json;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

public sealed class TreeVectorTests
{
    [Fact]
    public void Relatives_match_tree_math()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("tree-math"))
        {
            var leafCount = vector.GetInt("n_leaves");
            var nodes = Enumerable.Range(0, TreeMath.NodeCount(leafCount)).ToList();
            var root = TreeMath.Root(leafCount);

            Assert.Equal(vector.GetInt("n_nodes"), nodes.Count);
            Assert.Equal(vector.GetInt("root"), root);
            Assert.Equal(Read("left"), nodes.Select(node => TreeMath.IsLeaf(node) ? null : (int?)TreeMath.Left(node)));
            Assert.Equal(Read("right"), nodes.Select(node => TreeMath.IsLeaf(node) ? null : (int?)TreeMath.Right(node)));
            Assert.Equal(Read("parent"), nodes.Select(node => node == root ? null : (int?)TreeMath.Parent(node)));
            Assert.Equal(Read("sibling"), nodes.Select(node => node == root ? null : (int?)TreeMath.Sibling(node)));

            int?[] Read(string name) => vector.GetProperty(name).Deserialize<int?[]>()!;
        }
    }

    [Fact]
    public void Resolutions_hashes_and_validity_match_tree_validation()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("tree-validation"))
        {
            var tree = vector.GetTree("tree");
            var nodes = Enumerable.Range(0, tree.Nodes.Count).ToList();

            TreeValidator.Validate(tree, vector.GetHex("group_id"));
            Assert.Equal(
                vector.GetProperty("resolutions").Deserialize<int[][]>()!,
                nodes.Select(node => tree.Resolve(node).ToArray()));
            Assert.Equal(
                vector.GetList("tree_hashes").Select(hash => hash.GetHex()),
                nodes.Select(node => tree.Hash(node)));
        }
    }

    [Fact]
    public void Proposals_change_the_tree_as_in_tree_operations()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("tree-operations"))
        {
            var tree = vector.GetTree("tree_before");
            Assert.Equal(vector.GetHex("tree_hash_before"), tree.Hash());

            var proposal = TlsReader.Decode(vector.GetHex("proposal"), Proposal.Read);
            if (proposal is AddProposal add) tree.Add(add.KeyPackage.Leaf);
            if (proposal is UpdateProposal update) tree.Update(vector.GetInt("proposal_sender"), update.Leaf);
            if (proposal is RemoveProposal remove) tree.Remove(remove.Removed);

            Assert.Equal(vector.GetHex("tree_after"), TlsWriter.Encode(tree.Write));
            Assert.Equal(vector.GetHex("tree_hash_after"), tree.Hash());
        }
    }

    [Fact]
    public void Every_member_decrypts_the_paths_of_treekem()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("treekem"))
        {
            var keys = ReadPrivateKeys(vector);
            foreach (var update in vector.GetList("update_paths"))
            {
                var sender = update.GetInt("sender");
                var path = TlsReader.Decode(update.GetHex("update_path"), UpdatePath.Read);
                var tree = vector.GetTree("ratchet_tree");
                var treeKem = new TreeKem(tree, ReadContext(vector), sender, []);

                treeKem.Merge(path);

                Assert.Equal(update.GetHex("tree_hash_after"), tree.Hash());
                foreach (var receiver in keys.Keys.Except([sender]))
                {
                    var secrets = treeKem.Decrypt(path, receiver, keys[receiver]);
                    Assert.Equal(update.GetList("path_secrets")[receiver].GetHex(), secrets.GetSecret(0));
                    Assert.Equal(update.GetHex("commit_secret"), secrets.CommitSecret);
                }
            }
        }
    }

    [Fact]
    public void Every_member_of_treekem_decrypts_a_path_that_we_create()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("treekem"))
        {
            var keys = ReadPrivateKeys(vector);
            foreach (var member in vector.GetList("leaves_private"))
            {
                var sender = member.GetInt("index");
                using var signer = new Signer(member.GetHex("signature_priv"));
                var created = new TreeKem(vector.GetTree("ratchet_tree"), ReadContext(vector), sender, []).Create(signer);
                var treeKem = new TreeKem(vector.GetTree("ratchet_tree"), ReadContext(vector), sender, []);

                treeKem.Merge(created.UpdatePath);

                foreach (var receiver in keys.Keys.Except([sender]))
                {
                    Assert.Equal(
                        created.Secrets.CommitSecret,
                        treeKem.Decrypt(created.UpdatePath, receiver, keys[receiver]).CommitSecret);
                }
            }
        }
    }

    private static GroupContext ReadContext(JsonElement vector) =>
        new(vector.GetHex("group_id"), vector.GetProperty("epoch").GetUInt64(), [], vector.GetHex("confirmed_transcript_hash"), []);

    private static Dictionary<int, PrivateKeys> ReadPrivateKeys(JsonElement vector)
    {
        var tree = vector.GetTree("ratchet_tree");
        return vector.GetList("leaves_private").ToDictionary(member => member.GetInt("index"), member =>
        {
            var leafKeys =
                new HpkeKeyPair(member.GetHex("encryption_priv"), tree.GetLeaf(member.GetInt("index")).EncryptionKey);
            return new PrivateKeys([leafKeys, .. member.GetList("path_secrets").Select(DeriveNodeKeys)]);
        });

        HpkeKeyPair DeriveNodeKeys(JsonElement node)
        {
            var keys = DhKem.DeriveKeyPair(CipherSuite.DeriveSecret(node.GetHex("path_secret"), "node"u8));
            Assert.Equal(tree.GetEncryptionKey(node.GetInt("node")), keys.PublicKey);
            return keys;
        }
    }
}
