using Vivim.Mls;

namespace Vivim.Tests.Mls;

public sealed class WelcomeValidationTests
{
    [Fact]
    public void A_Welcome_may_have_unknown_extensions_and_may_require_default_capabilities()
    {
        var draft =
            new WelcomeDraft
            {
                BeforeSigning = info => info with { Extensions = [new((ExtensionType)0x0A0A, [1]), .. info.Extensions] },
            };
        Require(draft, "020002" + "020003" + "020001");

        var joined = draft.Join()!;

        Assert.Equal(6, joined.Self.LeafIndex);
        Assert.Equal([6], ((ParentNode)draft.Nodes[11]!).UnmergedLeaves);
        Assert.Single(MlsGroup.Deserialize(joined.Serialize()).Commit([], []).Next.State.Context.Extensions);
    }

    [Fact]
    public void A_group_that_needs_more_is_refused_by_name()
    {
        Expect("not supported: the required capability extension type 0xF000", draft =>
            Require(draft, "02f000" + "00" + "00"));
        Expect("not supported: the required capability proposal type 0xF001", draft =>
            Require(draft, "00" + "02f001" + "00"));
        Expect("not supported: the required capability X.509", draft => Require(draft, "00" + "00" + "020002"));
        Expect("not supported: external senders", draft => Extend(draft, ExtensionType.ExternalSenders, [0]));
        Expect("not supported: group context extension 0xF002", draft => Extend(draft, (ExtensionType)0xF002, []));
        Expect("not supported: a Welcome without the ratchet_tree", draft =>
            draft.BeforeSigning = info => info with { Extensions = [] });
    }

    [Fact]
    public void An_invalid_GroupInfo_is_refused()
    {
        Expect("GroupInfo's signature", draft => draft.AfterSigning = info => info with { SignerIndex = 1 });
        Expect("leaf 8 is not a member", draft => draft.BeforeSigning = info => info with { SignerIndex = 8 });
        Expect("confirmation tag", draft => draft.BeforeSigning = info => info with { ConfirmationTag = new byte[32] });
        Expect("tree hash", draft =>
            draft.BeforeSigning = info => info with { Context = info.Context with { TreeHash = new byte[32] } });
    }

    [Fact]
    public void A_wrong_or_missing_path_secret_is_refused()
    {
        Expect("does not match the public key of node 7", draft => draft.PathSecret = CipherSuite.CreateSecret());
        Expect("no path secret for node 7", draft => draft.PathSecret = null);
        Expect("32 bytes", draft => draft.PathSecret = [1]);
    }

    [Fact]
    public void An_invalid_leaf_is_refused()
    {
        Expect("leaf's signature", draft => draft.Change<LeafNode>(2, leaf => leaf with { Identity = [1] }));
        Expect("leaf's signature", draft => draft.Context = draft.Context with { GroupId = [1] });
        Expect("same signature key", draft => draft.Nodes[2] = draft.Nodes[6]);
        Expect("does not hold the key package's leaf", draft =>
        {
            BlankParents(draft);
            draft.Nodes[12] = null;
        });
    }

    [Fact]
    public void An_invalid_parent_is_refused()
    {
        var key = DhKem.GenerateKeyPair().PublicKey;

        Expect("same encryption key", draft =>
            draft.Change<ParentNode>(5, node => node with { EncryptionKey = draft.Nodes[2]!.EncryptionKey }));
        Expect("small order", draft => draft.Change<ParentNode>(5, node => node with { EncryptionKey = new byte[32] }));
        Expect("node 1 is not parent-hash valid", draft =>
            draft.Change<ParentNode>(1, node => node with { EncryptionKey = key }));
        Expect("not parent-hash valid", draft => draft.Nodes[13] = new ParentNode(key, [], [6]));
        Expect("node 1 is not parent-hash valid", draft => draft.Nodes[2] = TestGroup.CreatePackage().KeyPackage.Leaf);
    }

    [Theory]
    [InlineData(11, new[] { 6, 6 }, "increasing order")]
    [InlineData(11, new[] { 1, 6 }, "unmerged leaf 1 is not a member below node 11")]
    [InlineData(11, new[] { int.MaxValue }, "is not a member below node 11")]
    [InlineData(11, new[] { 5, 6 }, "but not at node 9")]
    [InlineData(7, new[] { 7 }, "but not at node 11")]
    [InlineData(1, new[] { 0 }, "not parent-hash valid")]
    public void Invalid_unmerged_leaves_are_refused(int index, int[] leaves, string reason) =>
        Expect(reason, draft => draft.Change<ParentNode>(index, node => node with { UnmergedLeaves = leaves }));

    [Fact]
    public void A_malformed_or_oversized_tree_is_refused()
    {
        Expect("must end with a non-blank node", draft => draft.Nodes.Add(null));
        Expect("must end with a non-blank node", draft => draft.Nodes.Clear());
        Expect("node 13 of a ratchet tree has the wrong type", draft => draft.Nodes[13] = draft.Nodes[0]);
        Expect("more than 2047 items", draft => draft.Nodes.AddRange(new Node?[2_047]));
        Expect("at most 1000 members", draft =>
            draft.Nodes.AddRange(Enumerable.Range(0, 2 * 993).Select(i => i % 2 == 0 ? null : draft.Nodes[0])));
    }

    [Fact]
    public void The_last_epoch_has_no_successor()
    {
        var draft = new WelcomeDraft();
        draft.Context = draft.Context with { Epoch = ulong.MaxValue };

        Refusal.Expect("no more epochs", draft.Join()!, member => member.Commit([], []));
    }

    private static void Expect(string reason, Action<WelcomeDraft> change)
    {
        var draft = new WelcomeDraft();
        change(draft);
        Refusal.Expect(reason, () => draft.Join());
    }

    private static void BlankParents(WelcomeDraft draft)
    {
        for (var index = 1; index < draft.Nodes.Count; index += 2) draft.Nodes[index] = null;
    }

    private static void Require(WelcomeDraft draft, string hex) =>
        Extend(draft, ExtensionType.RequiredCapabilities, Convert.FromHexString(hex));

    private static void Extend(WelcomeDraft draft, ExtensionType type, byte[] data) =>
        draft.Context = draft.Context with { Extensions = [new Extension(type, data)] };
}
